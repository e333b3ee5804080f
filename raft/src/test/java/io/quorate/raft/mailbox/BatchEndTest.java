package io.quorate.raft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchEndTest {
  private final List<String> seen = new ArrayList<>();

  /** One object, since a batch runs the same action once. */
  @SuppressWarnings("UnnecessaryLambda")
  private final Runnable flush = () -> seen.add("flush");

  @Test
  void anActionRunsAtOnceOutsideOfABatch() {
    BatchEnd.run(flush);
    BatchEnd.run(flush);
    assertThat(seen).containsExactly("flush", "flush");
  }

  @Test
  void aBatchInsideAnotherLeavesTheActionsToIt() {
    BatchEnd.after(() -> {
      BatchEnd.after(() -> BatchEnd.run(flush));
      seen.add("outer");
    });
    assertThat(seen).containsExactly("outer", "flush");
  }

  @Test
  void anActionThatFailsDoesNotStopTheOthers() {
    BatchEnd.after(() -> {
      BatchEnd.run(() -> {
        throw new IllegalStateException("expected by the test");
      });
      BatchEnd.run(flush);
    });
    assertThat(seen).containsExactly("flush");
  }
}

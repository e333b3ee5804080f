package io.quorate.raft.host.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedWaitTest {
  private final AppliedWait applied = new AppliedWait();
  private final List<String> reported = new ArrayList<>();

  @Test
  void waitForAnAppliedIndexCompletesImmediately() {
    applied.advance(5);
    applied.await(5, done -> reported.add("5 " + done));
    assertThat(reported).containsExactly("5 true");
  }

  @Test
  void waitersCompleteInIndexOrder() {
    applied.await(7, done -> reported.add("7 " + done));
    applied.await(6, done -> reported.add("6 " + done));
    applied.await(9, done -> reported.add("9 " + done));
    applied.advance(8);
    assertThat(reported).containsExactly("6 true", "7 true");
    applied.advance(9);
    assertThat(reported).endsWith("9 true");
  }

  @Test
  void closeFailsCurrentAndLaterWaiters() {
    applied.advance(3);
    applied.await(7, done -> reported.add("7 " + done));
    applied.end();
    applied.await(8, done -> reported.add("8 " + done));
    applied.await(3, done -> reported.add("3 " + done));
    assertThat(reported).containsExactly("7 false", "8 false", "3 true");
  }
}

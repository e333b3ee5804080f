package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.FairGate;
import io.quorate.admission.FairQueue;
import io.quorate.admission.Ticket;
import io.quorate.proto.Request;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamAdmissionTest {
  private final FairGate gate =
      new FairGate(new FairQueue.Windows(4096, 4096), () -> 0, tick -> {});
  private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private long now;
  private final StreamAdmission admission = new StreamAdmission(gate, loop::add, () -> now);
  private String outcome = "waiting";

  /**
   * Lets a request with a timeout of 800 ms wait, until it is admitted and its task is on the event
   * loop.
   */
  private void waitFor(long millis) {
    Ticket full = new Ticket("a", 4096);
    assertThat(admission.tryEnter(full)).isTrue();
    defer();
    now += TimeUnit.MILLISECONDS.toNanos(millis);
    gate.leave(full, 0);
  }

  private void defer() {
    Request request = Request.newBuilder().setTimeoutMs(800).build();
    admission.defer(new Ticket("a", 0), request, new StreamAdmission.Next() {
      @Override
      public void start(Request admitted) {
        outcome = admitted.getTimeoutMs() + " ms left";
      }

      @Override
      public void drop() {
        outcome = "dropped";
      }
    });
  }

  @Test
  void admittedRequestsStartTogetherAndInOrder() {
    waitFor(300);
    defer();
    loop.remove().run();

    assertThat(loop).isEmpty();
    assertThat(outcome).isEqualTo("800 ms left");
  }

  @Test
  void theWaitCountsTowardsTheTimeout() {
    waitFor(300);
    loop.remove().run();
    assertThat(outcome).isEqualTo("500 ms left");
  }

  @Test
  void aRequestNearItsDeadlineIsDropped() {
    waitFor(700);
    loop.remove().run();
    assertThat(outcome).isEqualTo("dropped");
  }

  @Test
  void aNewRequestDoesNotPassOneThatWaitsForTheEventLoop() {
    waitFor(0);
    assertThat(admission.tryEnter(new Ticket("a", 0))).isFalse();
    loop.remove().run();
    assertThat(admission.tryEnter(new Ticket("a", 0))).isTrue();
  }
}

package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairGateTest {
  private static final int LARGE = 63 << 10;

  private long now;
  private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
  private final ArrayDeque<Ticket> running = new ArrayDeque<>();
  private final FairGate gate =
      new FairGate(new FairQueue.Windows(1 << 20, 256 << 10), () -> now, timers::add);

  private Ticket submit(String tenant, int bytes) {
    Ticket ticket = new Ticket(tenant, bytes);
    if (gate.tryEnter(ticket)) {
      running.add(ticket);
    } else {
      gate.enqueue(ticket, () -> running.add(ticket));
    }
    return ticket;
  }

  private void flood(String tenant, int requests, int bytes) {
    IntStream.range(0, requests).forEach(i -> submit(tenant, bytes));
  }

  @Test
  void aTenantAloneHasTheWholeWindow() {
    flood("a", 100, LARGE);
    assertThat(running).hasSize(16);
    assertThat(gate.waiting()).isEqualTo(84);
  }

  @Test
  void aFloodLeavesCapacityForALightTenant() {
    gate.leave(submit("light", 0), 0);
    running.clear();
    flood("flood", 100, LARGE);
    assertThat(running).hasSize(4);
    assertThat(submit("light", 0)).isSameAs(running.getLast());
  }

  @Test
  void tenantsGetEqualBytesWhateverTheSizeOfTheirRequests() {
    for (int i = 0; i < 8; i++) {
      flood("large" + i, 200, LARGE);
    }
    flood("small", 20_000, 0);
    long[] bytes = new long[2];
    for (int i = 0; i < 7_200; i++) {
      Ticket done = running.remove();
      bytes[0] += done.tenant.equals("small") ? done.cost : 0;
      bytes[1] += done.tenant.equals("large7") ? done.cost : 0;
      gate.leave(done, 0);
    }
    assertThat((double) bytes[0] / bytes[1]).isBetween(0.9, 1.1);
  }

  @Test
  void largeResponsesNarrowTheWindow() {
    flood("reader", 5_000, 0);
    for (int i = 0; i < 2_000; i++) {
      gate.leave(running.remove(), 255 << 10);
    }
    assertThat(running).hasSizeBetween(4, 5);
  }

  @Test
  void requestsThatEndAtOnceKeepTheirOrderAndDoNotRecurse() {
    Ticket first = submit("a", 1 << 20);
    List<Integer> order = new ArrayList<>();
    IntStream.range(0, 50_000).forEach(i -> {
      Ticket ticket = new Ticket("a", 0);
      gate.enqueue(ticket, () -> {
        order.add(i);
        gate.leave(ticket, 0);
      });
    });
    gate.leave(first, 0);
    assertThat(order).hasSize(50_000).isSorted();
  }

  @Test
  void aStuckRequestStopsCountingAndIsNotReleasedTwice() {
    Ticket stuck = submit("a", 1 << 20);
    flood("a", 3, 1 << 20);
    now += 2 * FairQueue.TICK_NANOS;
    timers.remove().run();
    assertThat(running).hasSize(2);
    gate.leave(stuck, 0);
    assertThat(running).hasSize(2);
  }

  @Test
  void aCancelledRequestNeverStarts() {
    Ticket first = submit("a", 1 << 20);
    gate.leave(submit("a", 0), 0);
    gate.leave(first, 0);
    assertThat(running).containsExactly(first);
    assertThat(gate.waiting()).isZero();
  }

  @Test
  void namesTheTenantsThatTakeMostAndForgetsIdleOnes() {
    submit("light", 0);
    submit("heavy", LARGE);
    now += 10 * FairQueue.TICK_NANOS;
    assertThat(gate.top(1)).containsExactly(new FairQueue.Usage("heavy", 64 << 10, 0));
    now += 10 * FairQueue.TICK_NANOS;
    assertThat(gate.top(5)).isEmpty();
  }

  @Test
  void aFloodHasLessInProgressWhileALightTenantIsSlow() {
    gate.leave(submit("light", 0), 0);
    flood("flood", 100_000, 0);

    assertThat(inProgressAfter(50, 10_000_000)).isEqualTo(64);
    assertThat(inProgressAfter(150, 1_000_000)).isEqualTo(256);
  }

  /**
   * Runs rounds of 20 ms, in which each request takes this long. Returns the number of the flood's
   * requests in progress.
   */
  private int inProgressAfter(int rounds, long nanos) {
    for (int round = 0; round < rounds; round++) {
      submit("light", 0);
      now += nanos;
      for (int i = running.size(); i > 0; i--) {
        gate.leave(running.remove(), 0);
      }
      now += 20_000_000 - nanos;
    }
    return running.size();
  }
}

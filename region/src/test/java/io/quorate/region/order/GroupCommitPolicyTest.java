package io.quorate.region.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A region with one entry in progress at a time, and different kinds of clients. Times are in
 * nanoseconds.
 */
class GroupCommitPolicyTest {
  private static final long MS = 1_000_000;
  private static final long ENTRY = 2 * MS;
  private static final long NEVER = 0;
  private static final long LONGEST = 5 * MS;

  /** Result of a run: the number of entries and of completed writes. */
  private record Run(int entries, int responseCount) {
    double perEntry() {
      return (double) responseCount / entries;
    }
  }

  @Test
  void clientsThatReturnImmediatelyShareABatch() {
    Run apart = closedLoop(64, MS / 2, NEVER);
    Run together = closedLoop(64, MS / 2, LONGEST);

    assertThat(apart.perEntry()).isBetween(30.0, 34.0);
    assertThat(together.perEntry()).isGreaterThan(55);
    assertThat(together.responseCount()).isGreaterThan(apart.responseCount() * 5 / 4);
  }

  @Test
  void distantClientIsHardlyAwaited() {
    Run apart = closedLoop(64, 9 * MS, NEVER);
    Run together = closedLoop(64, 9 * MS, LONGEST);

    assertThat(together.responseCount()).isGreaterThan(apart.responseCount() * 95 / 100);
  }

  @Test
  void steadyArrivalsCauseAlmostNoWait() {
    assertThat(waitsWhereAsManyCome()).isLessThan(0.05);
  }

  @Test
  void aFewSetOutAtOnce() {
    GroupCommitPolicy groupCommitPolicy = new GroupCommitPolicy(LONGEST);
    groupCommitPolicy.onCompleted(8, 7, ENTRY, 0);

    assertThat(groupCommitPolicy.waits(1, 0)).isFalse();
  }

  /** Simulates clients that send the next write after a delay, which varies by up to a half. */
  private static Run closedLoop(int clients, long back, long longest) {
    Random random = new Random(7);
    GroupCommitPolicy groupCommitPolicy = new GroupCommitPolicy(longest);
    PriorityQueue<Long> arrivals = new PriorityQueue<>();
    for (int i = 0; i < clients; i++) {
      arrivals.add(random.nextLong(ENTRY));
    }
    long now = 0;
    int entries = 0;
    int responseCount = 0;
    int waiting = 0;
    while (now < 2000 * MS) {
      while (!arrivals.isEmpty() && arrivals.peek() <= now) {
        arrivals.remove();
        waiting++;
      }
      if (waiting == 0) {
        now = arrivals.element();
      } else if (groupCommitPolicy.waits(waiting, now)) {
        now = arrivals.isEmpty()
            ? groupCommitPolicy.until()
            : Math.min(groupCommitPolicy.until(), Math.max(now + 1, arrivals.element()));
      } else {
        int carried = waiting;
        now += ENTRY;
        waiting = 0;
        while (!arrivals.isEmpty() && arrivals.peek() <= now) {
          arrivals.remove();
          waiting++;
        }
        groupCommitPolicy.onCompleted(carried, waiting, ENTRY, now);
        entries++;
        responseCount += carried;
        for (int i = 0; i < carried; i++) {
          arrivals.add(now + back / 2 + random.nextLong(back));
        }
      }
    }
    return new Run(entries, responseCount);
  }

  /**
   * Returns the share of delayed entries if each contains 40 writes, and as many arrive while it is
   * in progress.
   */
  private static double waitsWhereAsManyCome() {
    GroupCommitPolicy groupCommitPolicy = new GroupCommitPolicy(LONGEST);
    int perEntry = 40;
    int waited = 0;
    for (int entry = 0; entry < 1000; entry++) {
      long now = 2 * ENTRY * entry;
      groupCommitPolicy.onCompleted(perEntry, perEntry, ENTRY, now);
      waited += groupCommitPolicy.waits(perEntry, now) ? 1 : 0;
      groupCommitPolicy.waits(perEntry, now + ENTRY);
    }
    return waited / 1000.0;
  }
}

package io.quorate.raft.host.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.mailbox.BatchEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeadershipChecksTest {
  private final LeadershipChecks checks = new LeadershipChecks();
  private final List<String> started = new ArrayList<>();

  private final class SimRounds implements LeadershipChecks.Rounds {
    private final String name;

    SimRounds(String name) {
      this.name = name;
    }

    @Override
    public boolean start() {
      started.add(name);
      return true;
    }
  }

  private final SimRounds a = new SimRounds("a");
  private final SimRounds b = new SimRounds("b");
  private final SimRounds c = new SimRounds("c");

  @Test
  void groupsWhoseReadsArriveDuringACheckShareTheNext() {
    checks.request(a);
    checks.request(b);
    checks.request(c);
    checks.request(b);
    assertThat(started).containsExactly("a");
    checks.ended(a, true);
    assertThat(started).containsExactly("a", "b", "c");
    checks.request(a);
    checks.ended(b, true);
    assertThat(started).as("a check ends with its last round").hasSize(3);
    checks.ended(c, true);
    assertThat(started).containsExactly("a", "b", "c", "a");
  }

  @Test
  void groupsOfOneBatchShareTheFirstCheck() {
    BatchEnd.after(() -> {
      checks.request(a);
      checks.request(b);
      assertThat(started).isEmpty();
    });
    assertThat(started).containsExactly("a", "b");
  }

  @Test
  void aGroupWithoutAMajorityHoldsUpTheOthersOnlyOnce() {
    checks.request(a);
    checks.request(b);
    checks.expire(System.nanoTime());
    assertThat(started).as("not late yet").containsExactly("a");
    checks.expire(System.nanoTime() + 2 * LeadershipChecks.LATE_NANOS);
    assertThat(started).containsExactly("a", "b");
    checks.ended(a, false);
    checks.request(a);
    checks.request(c);
    checks.ended(b, true);
    assertThat(started).containsExactly("a", "b", "a", "c");
    checks.request(b);
    checks.ended(c, true);
    assertThat(started).as("the round of a is not waited for").endsWith("b");
    checks.ended(a, true);
    checks.ended(b, true);
    checks.request(a);
    checks.request(b);
    assertThat(started).as("its majority answers again").endsWith("b", "a");
  }

  @Test
  void aGroupThatEndsHoldsUpNone() {
    checks.request(a);
    checks.request(b);
    checks.forget(a);
    assertThat(started).containsExactly("a", "b");
  }

  /**
   * Closed-loop clients of many groups, in virtual time. They begin one by one, so that no two
   * requests arrive together, and the load must still end up in few checks.
   */
  @Test
  void checksServeManyReadsWhateverTheLoadWasBefore() {
    for (int groups : new int[] {1, 8, 64}) {
      assertThat(new ClosedLoop(groups, groups).readsPerCheck()).isGreaterThan(16);
    }
  }

  private static final class ClosedLoop {
    private static final int CLIENTS = 64;
    /** A check takes this long, a client as long again to send its next request. */
    private static final long CHECK = 200;

    private static final int READS = 100_000;

    private record Event(long at, Runnable what) {}

    private final LeadershipChecks checks = new LeadershipChecks();
    private final PriorityQueue<Event> events =
        new PriorityQueue<>((left, right) -> Long.compare(left.at(), right.at()));
    private final List<Group> groups = new ArrayList<>();
    private final Random random;
    private long now;
    private long reads;
    private long lastStart = -1;
    private long starts;

    ClosedLoop(int count, long seed) {
      random = new Random(seed);
      for (int i = 0; i < count; i++) {
        groups.add(new Group());
      }
    }

    private final class Group implements LeadershipChecks.Rounds {
      private int waiting;

      @Override
      public boolean start() {
        int served = waiting;
        waiting = 0;
        if (lastStart != now) {
          lastStart = now;
          starts++;
        }
        events.add(new Event(now + CHECK, () -> {
          reads += served;
          for (int i = 0; i < served; i++) {
            arriveAfter(CHECK / 2 + random.nextInt((int) CHECK));
          }
          checks.ended(this, true);
        }));
        return true;
      }

      void arrive() {
        waiting++;
        if (waiting == 1) {
          checks.request(this);
        }
      }
    }

    private void arriveAfter(long time) {
      Group group = groups.get(random.nextInt(groups.size()));
      events.add(new Event(now + time, group::arrive));
    }

    double readsPerCheck() {
      for (int i = 0; i < CLIENTS; i++) {
        arriveAfter(i * 10L * CHECK);
      }
      while (reads < READS) {
        Event next = events.remove();
        now = next.at();
        next.what().run();
      }
      return (double) reads / starts;
    }
  }
}

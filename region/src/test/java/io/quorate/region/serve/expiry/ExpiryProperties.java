package io.quorate.region.serve.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.oracle.RevisionAges;
import io.quorate.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Compares the expiry queue and the times of revisions with models that keep everything. */
final class ExpiryProperties {
  @Seeds(50)
  void everyKeyIsInTheQueueOrAfterTheHorizon(long seed) {
    Random random = new Random(seed);
    ExpiryQueue queue = new ExpiryQueue();
    Map<Bytes, long[]> index = new TreeMap<>();
    long limit = 2_000;
    int expired = 0;
    for (long now = 1; now < 3_000; now++) {
      Bytes key = Bytes.utf8("k" + random.nextInt(200));
      if (random.nextInt(10) == 0) {
        index.remove(key);
        queue.remove(key);
      } else {
        long deadline = now + 1 + random.nextInt(300);
        index.put(key, new long[] {now, deadline});
        queue.offer(key, now, deadline, limit);
      }
      while (Math.min(queue.horizon(), queue.nextDeadline()) <= now) {
        for (ExpireKeys.Expired taken : queue.takeExpired(now, 500)) {
          assertThat(index.remove(taken.key())).containsExactly(taken.modRevision(), now);
          expired++;
        }
        if (queue.horizon() <= now) {
          queue.resetHorizon();
          index.forEach((each, entry) -> queue.offer(each, entry[0], entry[1], limit));
        }
      }
      long time = now;
      assertThat(index.values()).allMatch(entry -> entry[1] > time);
      assertThat(queue.bytes()).isLessThanOrEqualTo(limit);
    }
    assertThat(expired).isGreaterThan(500);
  }

  @Test
  void keysThatEndLateDoNotPreventAnEarlierScan() {
    ExpiryQueue queue = new ExpiryQueue();
    queue.offer(Bytes.utf8("late"), 1, 1_000_000, 10_000);
    queue.omit(10);
    assertThat(queue.bytes()).isZero();
    assertThat(queue.horizon()).isEqualTo(10);
  }

  @Seeds(3)
  void timesOfRevisionsAreNeverEarlyAndLateByASmallPartOfTheirAge(long seed) {
    Random random = new Random(seed);
    RevisionTimes times = new RevisionTimes();
    long[] assigned = new long[100_000];
    long now = -1_000_000;
    for (int revision = 0; revision < assigned.length; revision++) {
      now += random.nextInt(400);
      assigned[revision] = now;
      times.add(revision, now, now);
      int old = random.nextInt(revision + 1);
      // PD reports older revisions, less exactly.
      times.add(old, Math.min(now, assigned[old] + random.nextInt(5_000)), now);
      int requested = random.nextInt(revision + 1);
      long slack =
          RevisionTimes.STEP_MILLIS + 4 * (now - assigned[requested]) / RevisionTimes.AGE_PARTS;
      assertThat(times.assignedBy(requested, now))
          .isBetween(assigned[requested], assigned[requested] + slack);
    }
    assertThat(times.size()).isLessThanOrEqualTo(32_768);
  }

  @Test
  void aNewStoreContinuesTheTimeThatPdHasMeasured() {
    ExpiryClock clock = new ExpiryClock();
    refresh(
        clock, 5_000, new RevisionAges(List.of(new RevisionAges.Age(10, 3_600_000)), 20, Set.of()));
    assertThat(clock.deadline(new KeyExpiry(Bytes.EMPTY, 7, 3_700_000, 0), 5_000))
        .hasValue(105_002);
  }

  @Test
  void restoredKeysWaitForTheEndOfTheRestore() {
    ExpiryClock clock = new ExpiryClock();
    KeyExpiry restored = new KeyExpiry(Bytes.EMPTY, 7, 1_000, 30);
    refresh(clock, 0, new RevisionAges(List.of(), 29, Set.of()));
    refresh(clock, 10_000, new RevisionAges(List.of(), 40, Set.of(0)));
    assertThat(clock.deadline(restored, 10_000)).isEmpty();
    refresh(clock, 20_000, new RevisionAges(List.of(), 41, Set.of(1)));
    assertThat(clock.deadline(restored, 20_000)).hasValue(11_002);
  }

  private static void refresh(ExpiryClock clock, long millis, RevisionAges ages) {
    clock
        .refreshed(() -> CompletableFuture.completedFuture(ages), () -> millis * 1_000_000)
        .join();
  }
}

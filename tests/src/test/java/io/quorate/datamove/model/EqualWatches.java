package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryPool;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Watches of one prefix that join, lag and leave. Each must receive every event once and in order,
 * or end with its reason. Not thread-safe.
 */
final class EqualWatches implements AutoCloseable {
  private static final KeyRange PREFIX = KeyRange.prefix(Bytes.utf8("k/"));

  /** Least charge of a watch in a region. */
  private static final int REGION_WATCH_BYTES = 768;

  private final Run run;
  private final ChangeLog log;
  private final Random random;
  private final List<DrawnWatch> watches = new ArrayList<>();
  private final Map<MemoryPool, Long> taken = new HashMap<>();

  EqualWatches(Run run, ChangeLog log, Random random) {
    this.run = run;
    this.log = log;
    this.random = random;
  }

  /** Lets some watches join at two gateways, one continue to read, and one leave. */
  void change() {
    for (int i = 0; i < 3; i++) {
      long after =
          Math.max(run.firstRevision(), log.revision() - random.nextInt(2) * random.nextLong(50));
      DrawnWatch watch = add(PREFIX, after);
      watch.open(run.cluster().channel(1 + random.nextInt(2)));
      if (random.nextInt(3) > 0) {
        watch.read();
      }
    }
    watches.get(random.nextInt(watches.size())).read();
    watches.get(random.nextInt(watches.size())).leave();
  }

  private DrawnWatch add(KeyRange range, long after) {
    DrawnWatch watch = new DrawnWatch(range, after + 1, random);
    watches.add(watch);
    return watch;
  }

  /**
   * Makes the stores' accounts small, and opens more watches than fit. Each account still suffices
   * for the oldest watch, that of the {@link ChangeLog}, which must continue.
   */
  void exceedAccounts(long after) {
    long size = 2
            * run.cluster().client().placement().listRegions().join().stream()
                .map(located -> located.region().range())
                .mapToLong(range ->
                    REGION_WATCH_BYTES + range.start().length() + range.end().length())
                .sum()
        + (24 << 10)
        + random.nextInt(8 << 10);
    for (int store = 1; store <= ModelCluster.STORES; store++) {
      MemoryPool account = run.cluster().watchMemory(store);
      long excess = account.free() + account.used() - size;
      account.add(excess);
      taken.put(account, excess);
    }
    // All of them need the last region, where their long ends exceed the account.
    int count = 24;
    for (int i = 0; i < count; i++) {
      Bytes end = Bytes.utf8("k0" + i + "x".repeat((int) (2 * size / count)));
      DrawnWatch watch = add(KeyRange.of(PREFIX.start(), end), after);
      if (random.nextBoolean()) {
        watch.open(run.cluster().client());
      } else {
        watch.open(run.cluster().channel(1));
      }
      watch.read();
    }
  }

  /** Checks and ends all watches, after a put into their prefix at this revision or a later one. */
  void verify(long revision) {
    watches.forEach(DrawnWatch::read);
    Run.eventually("each watch delivers or ends")
        .until(() -> watches.stream()
            .allMatch(watch -> watch.complete() >= revision || !watch.end().isEmpty()));
    if (!taken.isEmpty()) {
      Run.eventually("a watch ends for lack of memory")
          .until(() -> watches.stream().anyMatch(DrawnWatch::lackedMemory));
      run.coverage().reached(Coverage.Path.WATCH_WITHOUT_MEMORY);
    }
    for (DrawnWatch watch : watches) {
      watch.leave();
      watch.assertEquals(log);
      if (taken.isEmpty() || !watch.lackedMemory()) {
        assertThat(watch.end()).matches("(?s)left|.*compacted.*|stream closed.*");
      }
    }
    close();
  }

  @Override
  public void close() {
    watches.forEach(DrawnWatch::leave);
    watches.clear();
    taken.forEach(MemoryPool::release);
    taken.clear();
  }
}

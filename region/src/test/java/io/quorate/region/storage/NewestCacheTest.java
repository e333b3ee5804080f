package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.storage.format.Head;
import io.quorate.testing.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class NewestCacheTest {
  private static final int[] LENGTHS = {0, 1, 64, 65, 300, 300, 300};

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  private static Version version(long revision, int length) {
    return length == 0 && revision % 2 == 0
        ? Version.tombstone(revision, 3)
        : new Version(revision, 1, revision / 2, revision % 9 + 1, 4, value(length));
  }

  private static Bytes value(int length) {
    byte[] value = new byte[length];
    Arrays.fill(value, (byte) length);
    return Bytes.wrap(value);
  }

  /**
   * A cached version is always the newest one, whatever was written, omitted or filled in before.
   */
  @Seeds(8)
  void knowsTheNewestOrNothing(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    NewestCache cache = new NewestCache(1 << 20);
    Version[] newest = new Version[20];
    for (int step = 1; step < 5000; step++) {
      int at = random.nextInt(newest.length);
      Bytes key = key(at);
      Version is = newest[at] == null ? Version.NONE : newest[at];
      switch (random.nextInt(3)) {
        case 0 -> {
          newest[at] = version(step, LENGTHS[random.nextInt(LENGTHS.length)]);
          cache.written(key, Head.withValue(newest[at]));
        }
        case 1 -> {
          cache.fill(key, Head.withValue(is), () -> true);
          assertThat(cache.get(key)).isEqualTo(is);
        }

        default -> cache.fill(key, Head.withValue(version(step, 5)), () -> false);
      }
      Version now = newest[at] == null ? Version.NONE : newest[at];
      assertThat(cache.get(key)).isIn(null, now);
      assertThat(cache.head(key)).isIn(null, Head.withValue(now));
    }
  }

  /** Absent keys are cached too, so that they cause only one read from disk. */
  @Test
  void remembersThatAKeyIsAbsent() {
    NewestCache cache = new NewestCache(1 << 20);
    cache.fill(key(1), Head.withValue(Version.NONE), () -> true);
    assertThat(cache.get(key(1))).isEqualTo(Version.NONE);
  }

  @Test
  void aWriteRemovesWhatARunningFillStores() throws InterruptedException {
    NewestCache cache = new NewestCache(1 << 20);
    Thread writer = new Thread(() -> cache.written(key(1), Head.withValue(version(2, 1))));

    cache.fill(key(1), Head.withValue(version(1, 1)), () -> {
      writer.start();
      await().until(() -> writer.getState() != Thread.State.RUNNABLE);
      return true;
    });
    writer.join();

    assertThat(cache.get(key(1))).isIn(null, version(2, 1));
  }

  @Test
  void laterWritesAreCountedToo() {
    NewestCache cache = new NewestCache(200_000);
    for (int i = 0; i < 500; i++) {
      cache.fill(key(i), Head.NONE, () -> true);
      cache.written(key(i), Head.withValue(version(i + 1, 1000)));
    }
    long kept = IntStream.range(0, 500).filter(i -> cache.get(key(i)) != null).count();
    assertThat(kept).isBetween(1L, 200L);
  }

  /**
   * One writer and many readers use a cache that is too small for all keys. After a write has
   * completed, no reader gets an older version.
   */
  @Test
  void readsNeverMissACompletedWrite() throws Exception {
    int keys = 64;
    AtomicReferenceArray<Version> stored = new AtomicReferenceArray<>(keys);
    IntStream.range(0, keys).forEach(i -> stored.set(i, version(0, 0)));
    AtomicLongArray done = new AtomicLongArray(keys + 1);
    ApplySequence sequence = new ApplySequence();
    NewestCache cache = new NewestCache(12_000);
    Callable<Long> reader = () -> {
      SplittableRandom random = new SplittableRandom(Thread.currentThread().threadId());
      long hits = 0;
      while (done.get(keys) == 0) {
        int at = random.nextInt(keys);
        long atLeast = done.get(at);
        Version seen = cache.get(key(at));
        if (seen == null) {
          long mark = sequence.mark();
          seen = stored.get(at);
          cache.fill(key(at), Head.withValue(seen), () -> sequence.isUnchanged(mark));
        } else {
          hits++;
        }
        assertThat(seen.modRevision()).isGreaterThanOrEqualTo(atLeast);
        assertThat(seen).isEqualTo(version(seen.modRevision(), seen.value().length()));
      }
      return hits;
    };
    ExecutorService readers = Executors.newFixedThreadPool(3);
    try {
      List<Future<Long>> reading =
          IntStream.range(0, 3).mapToObj(i -> readers.submit(reader)).toList();
      SplittableRandom random = new SplittableRandom(1);
      for (long revision = 1; revision < 300_000; revision++) {
        int at = random.nextInt(keys);
        Version next = version(revision, LENGTHS[random.nextInt(LENGTHS.length)]);
        sequence.begin();
        stored.set(at, next);
        cache.written(key(at), Head.withValue(next));
        sequence.end();
        done.set(at, revision);
      }
      done.set(keys, 1);
      for (Future<Long> hits : reading) {
        assertThat(hits.get()).isPositive();
      }
    } finally {
      done.set(keys, 1);
      readers.shutdown();
    }
  }
}

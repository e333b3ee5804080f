package io.quorate.lab.servers;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Numbered keys whose values follow from their number and version, so that every read can be
 * checked. The values do not compress. Thread-safe.
 */
final class CheckedKeys {
  /** A prime above any number of keys. Its multiples visit each key once, in scattered order. */
  private static final long STRIDE = 2_654_435_761L;

  private static final String PREFIX = "key";
  private static final long FIRST_NUMBER = 10_000_000_000L;
  private static final int PAGE_BYTES = 4 << 20;
  private static final int BATCH_KEYS = 500;
  private static final int BATCH_BYTES = 256 << 10;

  private final QuorateClient client;
  private final int count;
  private final int valueBytes;
  private final AtomicIntegerArray acknowledged;

  CheckedKeys(QuorateClient client, int count, int valueBytes) {
    this.client = client;
    this.count = count;
    this.valueBytes = valueBytes;
    this.acknowledged = new AtomicIntegerArray(count);
  }

  /**
   * Sends the put with this sequence number. The first puts create all keys, and later ones
   * overwrite them in the same order.
   */
  CompletableFuture<?> put(long sequence) {
    int number = (int) (sequence % count * STRIDE % count);
    int version = (int) (sequence / count);
    return client
        .put(key(number), value(number, version))
        .thenRun(() -> acknowledged.accumulateAndGet(number, version, Math::max));
  }

  /** Creates the keys of one of the {@link #batches}, which are adjacent. */
  CompletableFuture<?> create(long batch) {
    int first = (int) (batch * STRIDE % batches()) * batchKeys();
    Map<Bytes, Bytes> values = new HashMap<>();
    for (int number = first; number < Math.min(count, first + batchKeys()); number++) {
      values.put(key(number), value(number, 0));
    }
    return client.putAll(values);
  }

  long batches() {
    return (count + batchKeys() - 1L) / batchKeys();
  }

  private int batchKeys() {
    return Math.min(BATCH_KEYS, 1 + BATCH_BYTES / valueBytes);
  }

  /** Reads a key that the seed selects. Fails if its value is wrong. */
  CompletableFuture<?> get(long seed) {
    int number = new SplittableRandom(seed).nextInt(count);
    int leastVersion = acknowledged.get(number);
    return client
        .get(key(number))
        .thenAccept(found -> check(number, leastVersion, found.orElseThrow()));
  }

  /** Reads all keys, and throws at the first wrong or missing one. No put may be in progress. */
  void checkAll() {
    RangeOptions page =
        RangeOptions.DEFAULT.withLimit(1 + PAGE_BYTES / valueBytes).withoutCount();
    int number = 0;
    while (number < count) {
      List<KeyValue> found =
          client.range(KeyRange.of(key(number), key(count)), page).join().kvs();
      if (found.isEmpty()) {
        throw new IllegalStateException("the keys from number " + number + " on are missing");
      }
      for (KeyValue entry : found) {
        check(number, acknowledged.get(number), entry);
        number++;
      }
    }
  }

  private void check(int number, int leastVersion, KeyValue found) {
    int version = ByteBuffer.wrap(found.value().unsafeArray()).getInt();
    if (!found.key().equals(key(number))
        || version < leastVersion
        || !found.value().equals(value(number, version))) {
      throw new IllegalStateException("key number " + number + " is missing, outdated or corrupt");
    }
  }

  /** Returns the bytes of the keys and newest values in a range. */
  long bytesIn(KeyRange range) {
    long end = range.end().isEmpty() ? count : keysBelow(range.end());
    return (end - keysBelow(range.start())) * (key(0).length() + valueBytes);
  }

  private int keysBelow(Bytes border) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (key(middle).compareTo(border) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static Bytes key(int number) {
    return Bytes.utf8(PREFIX + (FIRST_NUMBER + number));
  }

  private Bytes value(int number, int version) {
    byte[] bytes = new byte[valueBytes];
    new SplittableRandom(((long) version << 32) | number).nextBytes(bytes);
    return Bytes.wrap(ByteBuffer.wrap(bytes).putInt(version).array());
  }
}

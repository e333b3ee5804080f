package io.quorate.peers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import site.ycsb.Utils;
import site.ycsb.generator.ScrambledZipfianGenerator;

/**
 * Keys and values of a run, as in {@code quorate bench load}: YCSB's keys, and values that cannot be compressed. Each value
 * starts with the number of its key, so that reads can be checked. Thread-safe.
 */
public final class KeySpace {
  private static final String LONG_PREFIX =
      "/registry/pods/production-eu-west/checkout-service-7d9f8b6c54-";

  private final int count;
  private final int valueBytes;
  private final String prefix;
  private final ScrambledZipfianGenerator zipfian;

  /** Creates the keys that the options describe. */
  KeySpace(LoadOptions options) {
    if (options.keys < 1 || options.valueBytes < Integer.BYTES) {
      throw new IllegalArgumentException(
          "keys " + options.keys + ", value bytes " + options.valueBytes + " (at least 4)");
    }
    count = options.keys;
    valueBytes = options.valueBytes;
    prefix = (options.longKeys ? LONG_PREFIX : "") + "user";
    zipfian = options.zipfian ? new ScrambledZipfianGenerator(count) : null;
  }

  /** Returns the number of keys. */
  public int size() {
    return count;
  }

  /** Returns the number of a random key. */
  int draw(SplittableRandom random) {
    return zipfian == null ? random.nextInt(count) : zipfian.nextValue().intValue();
  }

  /** Returns the key with a number. */
  public byte[] key(int index) {
    return (prefix + Utils.hash(index)).getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns a new value for the key with a number. Clients may keep the array. */
  public byte[] value(int index) {
    byte[] value = new byte[valueBytes];
    ThreadLocalRandom.current().nextBytes(value);
    ByteBuffer.wrap(value).putInt(index);
    return value;
  }

  /** Returns whether the value was written for the key with this number. */
  public boolean isValueOf(int index, byte[] value) {
    return value.length == valueBytes && ByteBuffer.wrap(value).getInt() == index;
  }

  /** Returns the boundaries that divide the short keys into ranges of about equal size. */
  public static List<String> boundaries(int count, int ranges) {
    List<String> sample = new ArrayList<>();
    for (int i = 0; i < Math.min(count, 100_000); i++) {
      sample.add("user" + Utils.hash(i));
    }
    sample.sort(null);
    List<String> boundaries = new ArrayList<>();
    for (int i = 1; i < ranges; i++) {
      boundaries.add(sample.get(sample.size() * i / ranges));
    }
    return List.copyOf(boundaries);
  }
}

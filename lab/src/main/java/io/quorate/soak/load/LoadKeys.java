package io.quorate.soak.load;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Keys that the load writes, distributed evenly over the regions. Immutable.
 *
 * @param regions number of regions, 1 to 26
 * @param keysPerRegion number of keys in each region
 * @param valueBytes values are padded to this length
 */
public record LoadKeys(int regions, int keysPerRegion, int valueBytes) {
  /** Keys whose values are not padded. */
  public LoadKeys(int regions, int keysPerRegion) {
    this(regions, keysPerRegion, 0);
  }

  public LoadKeys {
    if (regions < 1 || regions > 26 || keysPerRegion < 1) {
      throw new IllegalArgumentException("1 to 26 regions with at least one key each");
    }
  }

  /** Returns the boundaries between the regions. */
  public List<String> splitKeys() {
    return IntStream.range(1, regions).mapToObj(region -> prefix(region)).toList();
  }

  public int count() {
    return regions * keysPerRegion;
  }

  public int region(int key) {
    return key / keysPerRegion;
  }

  public int key(int region, int number) {
    return region * keysPerRegion + number;
  }

  public Bytes bytes(int key) {
    return Bytes.utf8(prefix(region(key)) + "/soak/" + key);
  }

  /** Returns the value that stands for a number. */
  Bytes value(long number) {
    String digits = Long.toString(number);
    return Bytes.utf8(digits + " ".repeat(Math.max(0, valueBytes - digits.length())));
  }

  static long parseValue(String value) {
    return Long.parseLong(value.stripTrailing());
  }

  int number(Bytes key) {
    String text = key.toUtf8();
    return Integer.parseInt(text.substring(text.lastIndexOf('/') + 1));
  }

  /** Returns the range of all keys of the load. */
  public KeyRange whole() {
    return KeyRange.of(Bytes.utf8(prefix(0)), Bytes.utf8(prefix(regions)));
  }

  /** Returns the start of the first region's keys. */
  static String first() {
    return prefix(0);
  }

  private static String prefix(int region) {
    return Character.toString('a' + region);
  }
}

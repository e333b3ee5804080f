package io.quorate.soak.load;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Keys of the transactions, distributed evenly over regions before those of {@link LoadKeys}.
 * Immutable.
 *
 * @param regions number of regions, 2 to 26
 */
public record TxnKeys(int regions) {
  /** Number of accounts per region. */
  static final int ACCOUNTS = 16;

  /** Number of lists per region and generation. */
  static final int LISTS = 24;

  /** Number of neighbouring lists that are read as one range. */
  private static final int SHELF = 4;

  /** Number of such groups of lists per region. */
  static final int SHELVES = LISTS / SHELF;

  /** Number of duty pairs. The two keys of a pair are in different regions. */
  static final int PAIRS = 8;

  /** Split keys between lists are selected from this many generations at the start of a round. */
  private static final int SPLIT_GENERATIONS = 4;

  public TxnKeys {
    if (regions < 2 || regions > 26) {
      throw new IllegalArgumentException("transactions need 2 to 26 regions");
    }
  }

  /** Returns the split keys. The last one is the first key of the load. */
  public List<String> splitKeys() {
    return IntStream.range(1, regions + 1)
        .mapToObj(region -> region == regions ? LoadKeys.first() : letter(region))
        .toList();
  }

  private static String letter(int region) {
    return Character.toString('A' + region);
  }

  KeyRange whole() {
    return KeyRange.of(Bytes.utf8(letter(0)), Bytes.utf8(LoadKeys.first()));
  }

  int accounts() {
    return regions * ACCOUNTS;
  }

  Bytes account(int number) {
    return Bytes.utf8(letter(number % regions) + "/account/" + number);
  }

  int slots() {
    return regions * LISTS;
  }

  /**
   * Returns the key of a list.
   *
   * @param round round of the soak test
   * @param generation generation of the list. Lists are filled one generation after the other.
   * @param slot number of the list within its generation
   */
  String list(long round, long generation, int slot) {
    return generation(round, generation, slot % regions) + shelf(slot / regions / SHELF) + slot;
  }

  private static String generation(long round, long generation, int region) {
    return String.format(Locale.ROOT, "%s/list/%d/%08d/", letter(region), round, generation);
  }

  private static String shelf(int number) {
    return Character.toString('a' + number) + "/";
  }

  /** Returns the range of one group of lists of a region and generation. */
  KeyRange shelf(long round, long generation, int region, int shelf) {
    return KeyRange.prefix(Bytes.utf8(generation(round, generation, region) + shelf(shelf)));
  }

  /** Returns the keys of these lists. */
  List<String> namesOnShelf(long round, long generation, int region, int shelf) {
    return names(round, generation, region).subList(shelf * SHELF, (shelf + 1) * SHELF);
  }

  /** Returns the range of all lists of a region and generation. */
  KeyRange lists(long round, long generation, int region) {
    return KeyRange.prefix(Bytes.utf8(generation(round, generation, region)));
  }

  /** Returns the keys of these lists. */
  List<String> names(long round, long generation, int region) {
    return IntStream.range(0, LISTS)
        .mapToObj(number -> list(round, generation, number * regions + region))
        .toList();
  }

  /** Returns the range of the accounts and duties of a region. */
  KeyRange numbers(int region) {
    return KeyRange.of(
        Bytes.utf8(letter(region) + "/account/"), Bytes.utf8(letter(region) + "/list/"));
  }

  /**
   * Returns one of the two keys of a pair. They are in two regions, and at least one of them must
   * always be set.
   */
  Bytes duty(int pair, boolean first) {
    int region = (pair * 2 + (first ? 0 : 1)) % regions;
    return Bytes.utf8(letter(region) + "/duty/" + pair + (first ? "/one" : "/other"));
  }

  /** Returns the ranges of the lists of all rounds, one range per region. */
  List<KeyRange> lists() {
    return IntStream.range(0, regions)
        .mapToObj(region -> KeyRange.prefix(Bytes.utf8(letter(region) + "/list/")))
        .toList();
  }

  /**
   * Returns a random split key between the keys of the transactions, possibly between the lists of
   * one generation. All split keys are different.
   */
  Bytes splitKey(long round, SplittableRandom random) {
    int region = random.nextInt(regions);
    String before = switch (random.nextInt(4)) {
      case 0 -> letter(region) + "/account/";
      case 1 -> letter(region) + "/duty/";
      default ->
        generation(round, random.nextInt(SPLIT_GENERATIONS), region)
            + shelf(random.nextInt(SHELVES));
    };
    return Bytes.utf8(before + random.nextInt(regions * LISTS) + "~"
        + Long.toString(random.nextLong(1L << 40), 36));
  }
}

package io.quorate.region.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;

/**
 * Numbers of live keys against a walk of all versions, while writes and measurements interleave in
 * random steps. A write is stored first and noted later; a measurement sees what is stored when its
 * walk begins.
 */
final class KeyCountsProperties {
  private static final int KEYS = 12;
  private static final int BLOCK = 3;
  /** Blocks that answered. */
  private static final LongAdder KNOWN = new LongAdder();

  @AfterAll
  static void blocksWereUsed() {
    assertThat(KNOWN.sum()).isGreaterThan(100);
  }

  private static final class World {
    final Random random;
    final KeyCounts counts;
    /** In the order of their writes. */
    final List<Mutation> stored = new ArrayList<>();

    final Map<KeyCounts.Measurement, Integer> scans = new HashMap<>();
    List<Mutation> unnoted = List.of();
    long revision = 1;
    long recorded = 1;
    /** A transaction's revision and key: its write comes after later ones of other keys. */
    long late;

    int lateKey;
    /**
     * A transaction's revision whose write is stored and not noted: its lock still holds back
     * reads.
     */
    long releasing;

    World(long seed) {
      random = new Random(seed);
      counts = new KeyCounts(BLOCK, 1, () -> random.nextInt(8) > 0);
    }

    static Bytes key(int number) {
      return Bytes.utf8(String.valueOf((char) ('a' + number)));
    }

    Map<Bytes, Version> versions(int writes, long asOf) {
      Map<Bytes, Version> seen = new TreeMap<>();
      for (Mutation mutation : stored.subList(0, writes)) {
        if (mutation.version().modRevision() <= asOf) {
          seen.put(mutation.key(), mutation.version());
        }
      }
      return seen;
    }

    void write() {
      if (!unnoted.isEmpty()) {
        recorded = revision;
        counts.applied(unnoted, recorded);
        unnoted = List.of();
        releasing = 0;
        return;
      }
      List<Mutation> batch = new ArrayList<>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        int key = random.nextInt(KEYS);
        revision++;
        if (late != 0 && key == lateKey) {
          batch.add(mutation(key, late));
          releasing = late;
          late = 0;
        } else if (late == 0 && releasing == 0 && random.nextInt(6) == 0) {
          late = revision;
          lateKey = key;
        } else {
          batch.add(mutation(key, revision));
        }
      }
      unnoted = batch;
    }

    private Mutation mutation(int number, long at) {
      Bytes key = key(number);
      Version newest = versions(stored.size(), Long.MAX_VALUE).getOrDefault(key, Version.NONE);
      Mutation created = new Mutation(
          key,
          newest.isLive() && random.nextInt(2) == 0
              ? Version.tombstone(at, 0)
              : Version.over(newest, at, 0, 0, Bytes.EMPTY));
      stored.add(created);
      return created;
    }

    void measure() {
      for (Map.Entry<KeyCounts.Measurement, Integer> scan : scans.entrySet()) {
        if (scan.getValue() < 0) {
          scan.setValue(stored.size());
          return;
        }
        if (random.nextInt(2) == 0) {
          scans.remove(scan.getKey());
          end(scan.getKey(), scan.getValue());
          return;
        }
      }
      KeyRange range = KeyRange.of(key(random.nextInt(KEYS)), Bytes.EMPTY);
      if (scans.size() < 3
          && counts.first(range, recorded) instanceof KeyCounts.Measurement measurement) {
        scans.put(measurement, -1);
      }
    }

    private void end(KeyCounts.Measurement measurement, int writes) {
      int live = 0;
      Bytes end = measurement.range().end();
      for (Map.Entry<Bytes, Version> each :
          versions(writes, measurement.revision()).entrySet()) {
        if (measurement.range().contains(each.getKey()) && each.getValue().isLive()) {
          live++;
          if (live == BLOCK) {
            end = each.getKey().next();
            break;
          }
        }
      }
      counts.end(measurement, end, live, live + 2);
    }

    void check() {
      long locked = late + releasing;
      long most = locked == 0 ? recorded : Math.min(recorded, locked - 1);
      long asOf = most - random.nextInt((int) Math.min(most, 4));
      Bytes from = key(random.nextInt(KEYS));
      counts
          .emptyAround(from, asOf)
          .ifPresent(empty -> assertThat(versions(stored.size(), asOf).entrySet())
              .as("%s as of %d", empty, asOf)
              .noneMatch(
                  each -> empty.contains(each.getKey()) && each.getValue().isLive()));
      Bytes to = random.nextBoolean() ? Bytes.EMPTY : key(KEYS - 1);
      while (!from.equals(to) && (to.isEmpty() || from.compareTo(to) < 0)) {
        KeyCounts.Section section = counts.first(KeyRange.of(from, to), asOf);
        Bytes end = to;
        if (section instanceof KeyCounts.Known block) {
          end = block.end();
          KeyRange range = KeyRange.of(from, end);
          assertThat(block.keys())
              .as("%s as of %d", range, asOf)
              .isEqualTo(versions(stored.size(), asOf).entrySet().stream()
                  .filter(
                      each -> range.contains(each.getKey()) && each.getValue().isLive())
                  .count());
          KNOWN.increment();
        } else if (section instanceof KeyCounts.Unknown block) {
          end = block.end();
        } else if (section instanceof KeyCounts.Measurement measurement) {
          end = measurement.range().end();
          counts.end(measurement, end, -1, 0);
        }
        if (end.isEmpty()) {
          return;
        }
        from = end;
      }
    }
  }

  @Seeds(300)
  void aKnownNumberIsWhatAScanCounts(long seed) {
    World world = new World(seed);
    for (int i = 0; i < 400; i++) {
      switch (world.random.nextInt(5)) {
        case 0, 1 -> world.write();
        case 2, 3 -> world.measure();
        default -> world.check();
      }
    }
  }
}

package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Restore;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.Version;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies another cluster while it changes: pages of its current keys, and all changes in order,
 * with repeated requests. From the revision of the last page on, the copy has the same keys and the
 * same history.
 */
final class CopiedChangesProperties {
  private static final int KEYS = 8;

  @TempDir
  private Path directory;

  /** The cluster that is copied. */
  private static final class Source {
    final Random random;
    final List<KeyVersion> history = new ArrayList<>();
    final TreeMap<Bytes, Version> keys = new TreeMap<>();
    long revision = 1;

    Source(long seed) {
      random = new Random(seed);
    }

    void write() {
      revision++;
      int changes = 1 + random.nextInt(3);
      for (int sub = 0, at = random.nextInt(KEYS); sub < changes; sub++, at++) {
        Bytes key = key(at % KEYS);
        Version before = keys.getOrDefault(key, Version.NONE);
        Version after = random.nextInt(3) == 0
            ? Version.tombstone(revision, sub)
            : Version.over(before, revision, sub, 0, Bytes.utf8("v" + revision));
        if (after.isLive() || before.isLive()) {
          keys.put(key, after);
          history.add(new KeyVersion(key, after));
        }
      }
    }

    List<KeyVersion> at(long at) {
      TreeMap<Bytes, Version> found = new TreeMap<>();
      for (KeyVersion change : history) {
        if (change.version().modRevision() <= at) {
          found.put(change.key(), change.version());
        }
      }
      return live(found);
    }

    /** Returns two neighbouring keys as they are now. */
    List<KeyVersion> page(int from) {
      return live(keys.subMap(key(from), key(from + 2)));
    }

    private static List<KeyVersion> live(SortedMap<Bytes, Version> from) {
      return from.entrySet().stream()
          .filter(each -> each.getValue().isLive())
          .map(each -> new KeyVersion(each.getKey(), each.getValue()))
          .toList();
    }
  }

  private static final class Copy {
    final RegionStore region;
    long index = 1;
    long revision = 10_000;

    Copy(RegionStore region) {
      this.region = region;
    }

    void add(List<KeyVersion> versions) {
      LoggedCommand command =
          new LoggedCommand(++revision, 1, IdempotencyKey.NONE, new Restore(versions, true));
      assertThat(Entries.applyAt(region, ++index, List.of(command)))
          .singleElement()
          .isInstanceOf(Outcome.Done.class);
    }

    List<KeyVersion> at(long revision) {
      List<KeyVersion> found = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        Bytes key = key(i);
        Version version = region.at(key, revision);
        if (version.isLive()) {
          found.add(new KeyVersion(key, version));
        }
      }
      return found;
    }
  }

  @Seeds(30)
  void aCopyMadeDuringWritesIsEqual(long seed) {
    try (TestStore store =
        new TestStore(directory.resolve("s" + seed), SharedStoreConfig.defaults())) {
      Source source = new Source(seed);
      Copy copy = new Copy(store.create(7, KeyRange.ALL));
      int followed = 0;
      int next = 0;
      long complete = 0;
      for (int step = 0; step < 60 || next < KEYS; step++) {
        switch (source.random.nextInt(4)) {
          case 0, 1 -> source.write();
          case 2 -> {
            // A request that is repeated because its response was lost begins earlier.
            int from = Math.max(0, followed - source.random.nextInt(3));
            int to = followed + source.random.nextInt(source.history.size() - followed + 1);
            copy.add(source.history.subList(from, to));
            followed = to;
          }
          default -> {
            if (next < KEYS) {
              copy.add(source.page(next));
              next += 2;
              complete = source.revision;
            }
          }
        }
      }
      copy.add(source.history.subList(followed, source.history.size()));
      for (long revision = complete; revision <= source.revision; revision++) {
        assertThat(copy.at(revision)).as("revision %d", revision).isEqualTo(source.at(revision));
      }
      long last = complete;
      assertThat(changes(copy.region, last))
          .isEqualTo(source.history.stream()
              .filter(change -> change.version().modRevision() > last)
              .map(change -> change.key() + "@" + change.version().modRevision())
              .toList());
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  private static List<String> changes(RegionStore region, long after) {
    List<String> found = new ArrayList<>();
    try (ChangeScan scan = region
        .changeReader()
        .changes(ChangeRevision.endOf(after), region.lastRevision())
        .orElseThrow()) {
      for (IndexedChange change = scan.next(); change != null; change = scan.next()) {
        found.add(change.key() + "@" + change.revision());
      }
    }
    return found;
  }
}

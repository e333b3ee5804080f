package io.quorate.region.storage.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Exact numbers of live keys in blocks of a region, so that a count reads few keys. In memory only:
 * reads measure the blocks, and apply updates them. Thread-safe.
 */
/*
 * A block holds the number of keys that are live after everything applied so far, and the revision of its last birth or death. The
 * number answers a read as of any later revision: such a read starts only after everything up to its revision is applied. Other
 * reads count the block's keys themselves.
 *
 * A block is measured while writes go on. The walk shows the revision up to which everything was applied when it began, and the
 * births and deaths applied since are added. A transaction may bring one at or below that revision. The walk may have seen it or not,
 * so it ends the measurement, and removes the block if that is done already.
 */
public final class KeyCounts {
  /** A block that has grown to so many times its first size is measured again, as several. */
  private static final int MAX_GROWTH = 4;
  /** Births and deaths during one measurement; more end it. */
  private static final int MAX_CHANGES = 1024;
  /** Blocks added up in one step, since apply waits meanwhile. */
  private static final int MAX_BLOCKS = 512;
  /** Heap of a block without its borders. */
  private static final int BLOCK_BYTES = 192;

  private static final class Block {
    final Bytes end;
    final long measuredAt;
    long keys;
    long changedAt;

    Block(Bytes end, long keys, long measuredAt) {
      this.end = end;
      this.keys = keys;
      this.measuredAt = measuredAt;
      this.changedAt = measuredAt;
    }
  }

  /** What is known of the keys from a position on. */
  sealed interface Section permits Known, Unknown, Measurement {}

  /** The keys up to {@code end} are counted. */
  record Known(Bytes end, long keys) implements Section {}

  /** The keys up to {@code end} must be counted as of the read's own revision. */
  record Unknown(Bytes end) implements Section {}

  private record Change(Bytes key, long keys, long revision) {}

  /** A block that is being measured; its fields are guarded by the counts. */
  static final class Measurement implements Section {
    private final KeyRange range;
    private final long revision;
    private final List<Change> changes = new ArrayList<>(0);
    private boolean valid = true;

    private Measurement(KeyRange range, long revision) {
      this.range = range;
      this.revision = revision;
    }

    /** No block is known in it. */
    KeyRange range() {
      return range;
    }

    /** As of which the keys are to be counted. */
    long revision() {
      return revision;
    }
  }

  private final int blockKeys;
  private final BooleanSupplier hasCapacity;

  @GuardedBy("this")
  private final TreeMap<Bytes, Block> blocks = new TreeMap<>();

  @GuardedBy("this")
  private long borderBytes;
  /** At most one for each thread that reads. */
  @GuardedBy("this")
  private final List<Measurement> open = new ArrayList<>();
  /** Everything applied so far has at most this revision. */
  @GuardedBy("this")
  private long newest;

  /**
   * @param blockKeys keys of a new block
   * @param newest revision up to which everything is applied
   * @param hasCapacity whether another block may be remembered
   */
  public KeyCounts(int blockKeys, long newest, BooleanSupplier hasCapacity) {
    this.blockKeys = blockKeys;
    this.newest = newest;
    this.hasCapacity = hasCapacity;
  }

  /** Returns the number of known blocks. */
  public synchronized int size() {
    return blocks.size();
  }

  /** Returns the heap that the known blocks take. */
  public synchronized long heapBytes() {
    return (long) BLOCK_BYTES * size() + borderBytes;
  }

  int blockKeys() {
    return blockKeys;
  }

  /** Forgets all: the region has another range or other data. */
  public synchronized void reset(long newestRevision) {
    newest = Math.max(newest, newestRevision);
    blocks.clear();
    borderBytes = 0;
    open.forEach(measurement -> measurement.valid = false);
  }

  /** Takes in what was applied; after it is written, and before a read may rely on it. */
  public synchronized void applied(List<Mutation> mutations, long newestRevision) {
    newest = Math.max(newest, newestRevision);
    if (blocks.isEmpty() && open.isEmpty()) {
      return;
    }
    for (Mutation mutation : mutations) {
      Version version = mutation.version();
      if (version.version() <= 1) {
        // Only live keys are deleted, and the first version of a life follows none.
        changed(new Change(mutation.key(), version.isLive() ? 1 : -1, version.modRevision()));
      }
    }
  }

  @GuardedBy("this")
  private void changed(Change change) {
    Map.Entry<Bytes, Block> at = blocks.floorEntry(change.key());
    if (at != null && isBefore(change.key(), at.getValue().end)) {
      Block block = at.getValue();
      block.keys += change.keys();
      block.changedAt = Math.max(block.changedAt, change.revision());
      if (change.revision() <= block.measuredAt || block.keys > (long) MAX_GROWTH * blockKeys) {
        blocks.remove(at.getKey());
        borderBytes -= at.getKey().length() + block.end.length();
      }
    }
    for (Measurement measurement : open) {
      if (measurement.range.contains(change.key())) {
        measurement.valid &=
            change.revision() > measurement.revision && measurement.changes.size() < MAX_CHANGES;
        if (measurement.valid) {
          measurement.changes.add(change);
        }
      }
    }
  }

  /**
   * What is known of the first keys of a range, as of a revision up to which everything is applied.
   * A {@link Measurement} must be ended.
   */
  synchronized Section first(KeyRange range, long revision) {
    Map.Entry<Bytes, Block> at = blocks.floorEntry(range.start());
    if (at == null || !isBefore(range.start(), at.getValue().end)) {
      Bytes next = blocks.higherKey(range.start());
      Measurement measurement = new Measurement(
          next == null ? range : range.intersect(KeyRange.of(range.start(), next)), newest);
      open.add(measurement);
      return measurement;
    }
    Bytes end = range.start();
    long keys = 0;
    Block block = at.getValue();
    boolean known = at.getKey().equals(range.start());
    for (int i = 0; known && i < MAX_BLOCKS; i++) {
      if (block.changedAt > revision || KeyRange.compareEnds(block.end, range.end()) > 0) {
        break;
      }
      keys += block.keys;
      end = block.end;
      Block next = end.isEmpty() ? null : blocks.get(end);
      known = next != null;
      block = next == null ? block : next;
    }
    return end.equals(range.start())
        ? new Unknown(KeyRange.compareEnds(block.end, range.end()) < 0 ? block.end : range.end())
        : new Known(end, keys);
  }

  /**
   * Returns the adjacent blocks around a key that have no live key as of a revision up to which
   * everything is applied.
   */
  public synchronized Optional<KeyRange> emptyAround(Bytes key, long revision) {
    Predicate<Block> isEmpty = block -> block.keys == 0 && block.changedAt <= revision;
    Map.Entry<Bytes, Block> at = blocks.floorEntry(key);
    if (at == null || !isBefore(key, at.getValue().end) || !isEmpty.test(at.getValue())) {
      return Optional.empty();
    }
    Bytes start = at.getKey();
    Bytes end = at.getValue().end;
    for (int i = 0; i < MAX_BLOCKS; i++) {
      Map.Entry<Bytes, Block> before = blocks.lowerEntry(start);
      Block after = end.isEmpty() ? null : blocks.get(end);
      if (after != null && isEmpty.test(after)) {
        end = after.end;
      } else if (before != null
          && before.getValue().end.equals(start)
          && isEmpty.test(before.getValue())) {
        start = before.getKey();
      } else {
        break;
      }
    }
    return Optional.of(KeyRange.of(start, end));
  }

  /**
   * Ends a measurement.
   *
   * @param end of the keys that were counted; they become a block if many were read, or if they
   *     touch one
   * @param keys live ones, as of the measurement's revision; less than 0 if they were not counted
   * @param seen keys that were read, including deleted ones
   * @return whether the number is right
   */
  boolean end(Measurement measurement, Bytes end, long keys, long seen) {
    boolean isLarge = 2 * keys >= blockKeys || seen >= blockKeys;
    boolean isWorthABlock = isLarge || touchesBlock(measurement.range.start(), end);
    // Asked without the lock: it looks at the counts of other regions.
    return end(measurement, end, keys, isWorthABlock && hasCapacity.getAsBoolean());
  }

  /** Every count that spans a gap between blocks would read it again. */
  private synchronized boolean touchesBlock(Bytes start, Bytes end) {
    Map.Entry<Bytes, Block> below = blocks.lowerEntry(start);
    return (below != null && below.getValue().end.equals(start))
        || (!end.isEmpty() && blocks.containsKey(end));
  }

  private synchronized boolean end(
      Measurement measurement, Bytes end, long keys, boolean isRemembered) {
    open.remove(measurement);
    if (!measurement.valid || keys < 0) {
      return false;
    }
    KeyRange range = KeyRange.of(measurement.range.start(), end);
    Map.Entry<Bytes, Block> below = blocks.floorEntry(range.start());
    Bytes above = blocks.higherKey(range.start());
    boolean isFree = (below == null || !isBefore(range.start(), below.getValue().end))
        && (above == null || (!end.isEmpty() && above.compareTo(end) >= 0));
    if (isRemembered && isFree) {
      Block block = new Block(end, keys, measurement.revision);
      for (Change change : measurement.changes) {
        if (range.contains(change.key())) {
          block.keys += change.keys();
          block.changedAt = Math.max(block.changedAt, change.revision());
        }
      }
      blocks.put(range.start(), block);
      borderBytes += range.start().length() + end.length();
    }
    return true;
  }

  private static boolean isBefore(Bytes key, Bytes end) {
    return end.isEmpty() || key.compareTo(end) < 0;
  }
}

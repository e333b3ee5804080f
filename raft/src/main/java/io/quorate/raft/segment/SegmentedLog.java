package io.quorate.raft.segment;

import io.quorate.file.FileStatus;
import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest part of the Raft log of all groups, in a few files that are reused. Each
 * {@link #write} appends one block and syncs it.
 *
 * <p>When there are more than the configured number of segments, the owner must move the entries
 * that are still needed out of the oldest one, and then call {@link #releaseOldest}. Only one
 * thread at a time may write, and only one may release. Everything else is thread-safe.
 */
public final class SegmentedLog implements AutoCloseable {
  private static final String SEGMENT = ".segment";
  private static final String SPARE = ".spare";

  /** Larger blocks get a buffer of their own. */
  private static final int BUFFER_MAX = 1 << 20;

  /** Read with the header of a record, so that a small entry takes one system call. */
  private static final int READ_AHEAD = 4 << 10;

  /**
   * Zeros that extend each write to the end of a page. For a partial write to a reused file the
   * kernel reads the page from disk first, unless it is still cached.
   */
  private static final byte[] PAGE = new byte[4 << 10];

  /**
   * Sizes of the log.
   *
   * @param segmentBytes size of a segment; only a larger block makes it larger
   * @param segments number of segments above which the oldest must be released
   * @param sync whether writes are synced
   */
  public record Config(int segmentBytes, int segments, boolean sync) {}

  /** A part of the log that was synced cannot be read. */
  public static final class LossException extends IOException {
    LossException(long from, long to) {
      super("the Raft log is corrupt: it is readable up to block " + SegmentPosition.toString(from)
          + ", but was synced up to block " + SegmentPosition.toString(to));
    }
  }

  /** Receives the position of each synced block. */
  public interface SyncListener {
    void synced(long position) throws IOException;
  }

  private final Path directory;
  private final Config config;
  private final SyncListener onSynced;
  private final ConcurrentSkipListMap<Integer, SegmentFile> segments;
  private final ConcurrentHashMap<Long, GroupEntries> groups;
  private final Map<Long, Long> lowest;

  // Used by writes only.
  private SegmentFile current;

  private boolean preallocating = true;

  private ByteBuffer buffer = ByteBuffer.allocateDirect(64 << 10);

  /** Position of the last block. */
  private volatile long last;

  private volatile long end;

  /** Segments up to this number must be released. */
  private volatile int retired;

  private volatile int kept;

  private SegmentedLog(
      Path directory,
      Config config,
      SyncListener onSynced,
      ConcurrentSkipListMap<Integer, SegmentFile> segments,
      SegmentRecovery recovered,
      long synced)
      throws IOException {
    this.directory = directory;
    this.config = config;
    this.onSynced = onSynced;
    this.segments = segments;
    this.groups = new ConcurrentHashMap<>(recovered.groups());
    this.lowest = recovered.lowest();
    this.last = recovered.last();
    if (segments.isEmpty()) {
      segments.put(1, SegmentFile.open(1, path(1)));
    }
    this.current = segments.lastEntry().getValue();
    this.end = Math.max(recovered.end(), SegmentPosition.of(current.number(), 0));
    if (config.sync()) {
      discardFailedWrites(synced);
    }
    // What was read may not be durable yet, and the next blocks follow it.
    for (SegmentFile segment : segments.values()) {
      segment.sync();
    }
    SegmentFile.syncDirectory(directory);
    if (config.sync() && last > synced) {
      onSynced.synced(last);
    }
  }

  /**
   * The last sync of the previous process may have failed. The kernel then returns the pages from
   * its cache and reports success for later syncs, but does not write them.
   */
  private void discardFailedWrites(long synced) throws IOException {
    if (last > synced && SegmentPosition.segment(last) == current.number()) {
      current = current.rewrite(SegmentPosition.offset(end));
      segments.put(current.number(), current);
    } else {
      current.truncate(SegmentPosition.offset(end));
    }
  }

  /**
   * Opens or creates the log.
   *
   * @param logStart returns for a group the value of {@link #end} at the beginning of its present
   *     log, or {@code Long.MAX_VALUE} if it has none; earlier entries are ignored
   * @param synced last value that {@code onSynced} received, or an earlier one
   * @param onSynced receives the position of each synced block
   * @throws IOException if the log cannot be read up to the last synced block
   */
  public static SegmentedLog open(
      Path directory, Config config, LongUnaryOperator logStart, long synced, SyncListener onSynced)
      throws IOException {
    OwnerOnly.createDirectories(directory);
    ConcurrentSkipListMap<Integer, SegmentFile> segments = new ConcurrentSkipListMap<>();
    boolean complete = false;
    try {
      for (Path path : list(directory, SEGMENT)) {
        SegmentFile segment = SegmentFile.open(number(path), path);
        segments.put(segment.number(), segment);
      }
      SegmentRecovery recovery = new SegmentRecovery(logStart);
      recovery.read(segments.values(), synced);
      SegmentedLog log = new SegmentedLog(directory, config, onSynced, segments, recovery, synced);
      complete = true;
      return log;
    } finally {
      if (!complete) {
        closeAll(segments.values());
      }
    }
  }

  /** Returns the numbers of the segments in a directory, ascending. */
  public static List<Integer> segmentsIn(Path directory) throws IOException {
    return list(directory, SEGMENT).stream().map(SegmentedLog::number).toList();
  }

  /**
   * Deletes the segments of a closed log below a number. The next {@link #open} makes that durable.
   */
  public static void deleteBelow(Path directory, int oldest) throws IOException {
    for (Path path : list(directory, SEGMENT)) {
      if (number(path) < oldest) {
        Files.delete(path);
      }
    }
  }

  /** Deletes the files that wait for their reuse. */
  public static void deleteSpares(Path directory) throws IOException {
    for (Path spare : list(directory, SPARE)) {
      Files.deleteIfExists(spare);
    }
  }

  private static List<Path> list(Path directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  static List<Path> filesIn(Path directory) throws IOException {
    return list(directory, SEGMENT);
  }

  static int number(Path path) {
    String name = String.valueOf(path.getFileName());
    return Integer.parseInt(name.substring(0, name.indexOf('.')));
  }

  private Path path(int number) {
    return path(directory, number);
  }

  static Path path(Path directory, int number) {
    return directory.resolve(String.format(Locale.ROOT, "%010d", number) + SEGMENT);
  }

  /**
   * Returns for each group the lowest index that the segments contained at start. Entries from
   * there on that are stored elsewhere are outdated.
   */
  public Map<Long, Long> lowestAtStart() {
    return lowest;
  }

  /** Returns the positions of a group's entries and marks its log as used. */
  public GroupEntries use(long group) {
    return groups.compute(group, (id, known) -> {
      GroupEntries entries = known == null ? new GroupEntries(group) : known;
      entries.mark(true, false);
      return entries;
    });
  }

  /** Ends the use of a group's log. */
  public void endUse(long group) {
    groups.computeIfPresent(group, (id, entries) -> {
      entries.mark(false, false);
      return entries.isUnneeded() ? null : entries;
    });
  }

  /**
   * Called before the deletion of a log that is not in use, with the result of the deletion not yet
   * known. Waits until none of its entries is being moved.
   */
  public void prepareDelete(long group) {
    GroupEntries entries = groups.get(group);
    if (entries != null) {
      entries.structure().lock();
      try {
        entries.mark(false, true);
      } finally {
        entries.structure().unlock();
      }
    }
  }

  /** Returns the position after the last block. All later records have greater positions. */
  public long end() {
    return end;
  }

  /**
   * Sets whether the next writes extend new files by zeros. That makes syncs faster, but writes
   * each page twice. Only the writing thread may call it.
   */
  public void setPreallocating(boolean enabled) {
    preallocating = enabled;
  }

  /**
   * Raises the number of segments above which the oldest must be released. A number below the
   * configured one restores that.
   */
  public void setKeptSegments(int count) {
    kept = count;
  }

  /**
   * Appends the batches as one block. They are durable when the method returns. After an exception
   * nothing more may be written.
   */
  public void write(List<SegmentBatch> batches) throws IOException {
    int length = 0;
    for (SegmentBatch batch : batches) {
      length = Math.addExact(length, batch.length());
    }
    int bytes = SegmentFormat.blockBytes(length);
    long offset = SegmentPosition.offset(end);
    if (offset > 0 && (offset + bytes > config.segmentBytes() || current.number() <= retired)) {
      startSegment();
      offset = 0;
    }
    int padding = Math.floorMod(-(offset + bytes), PAGE.length);
    ByteBuffer block = buffer(bytes + padding);
    block
        .putLong(bytes - Long.BYTES, 0)
        .put(bytes, PAGE, 0, padding)
        .position(SegmentFormat.BLOCK_HEADER);
    for (SegmentBatch batch : batches) {
      block.put(batch.array(), 0, batch.length());
    }
    long position = SegmentPosition.of(current.number(), offset);
    SegmentFormat.seal(block, position, last, length);
    current.write(block.position(0), offset, preallocating);
    if (config.sync()) {
      current.sync();
      onSynced.synced(position);
    }
    long at = position + SegmentFormat.BLOCK_HEADER;
    for (SegmentBatch batch : batches) {
      batch.written(at);
      at += batch.length();
    }
    last = position;
    end = position + bytes;
  }

  private ByteBuffer buffer(int bytes) {
    if (bytes > BUFFER_MAX) {
      return ByteBuffer.allocateDirect(bytes);
    }
    if (bytes > buffer.capacity()) {
      buffer = ByteBuffer.allocateDirect(Math.min(BUFFER_MAX, Integer.highestOneBit(bytes) * 2));
    }
    return buffer.clear().limit(bytes);
  }

  private void startSegment() throws IOException {
    int number = current.number() + 1;
    Path path = path(number);
    List<Path> spares = list(directory, SPARE);
    if (!spares.isEmpty()) {
      Files.move(spares.get(0), path);
    }
    SegmentFile next = SegmentFile.open(number, path);
    segments.put(number, next);
    // Otherwise a power failure could bring back the name under which the blocks of the reused file
    // were valid.
    SegmentFile.syncDirectory(directory);
    current = next;
    end = SegmentPosition.of(number, 0);
  }

  /**
   * Returns the content of an entry; empty if it is in no segment. If the record cannot be found at
   * its position, the content has no bytes.
   */
  public Optional<byte[]> read(GroupEntries entries, long index) throws IOException {
    while (true) {
      long position = entries.position(index);
      if (position == 0) {
        return Optional.empty();
      }
      byte[] content = readAt(position, entries.group(), index);
      // If the position has changed, the file may have been reused during the read.
      if (entries.position(index) == position) {
        return Optional.of(content == null ? new byte[0] : content);
      }
    }
  }

  private byte @Nullable [] readAt(long position, long group, long index) throws IOException {
    SegmentFile segment = segments.get(SegmentPosition.segment(position));
    if (segment == null) {
      return null;
    }
    long offset = SegmentPosition.offset(position);
    ByteBuffer record = ByteBuffer.allocate(READ_AHEAD);
    try {
      segment.read(record, offset);
      record.flip();
      if (record.remaining() < SegmentFormat.RECORD_HEADER
          || record.get(0) != SegmentFormat.ENTRY
          || record.getLong(1) != group
          || record.getLong(9) != index) {
        return null;
      }
      int length = record.getInt(17);
      if (length < 0 || offset + length > segment.size()) {
        return null;
      }
      ByteBuffer content = ByteBuffer.allocate(length);
      int ahead = Math.min(length, record.remaining() - SegmentFormat.RECORD_HEADER);
      content.put(record.slice(SegmentFormat.RECORD_HEADER, ahead));
      segment.read(content, offset + SegmentFormat.RECORD_HEADER + ahead);
      return content.hasRemaining() ? null : content.array();
    } catch (ClosedChannelException released) {
      return null;
    }
  }

  /** Returns the number of segments. */
  public int segments() {
    return segments.size();
  }

  /** Returns the number of the oldest segment. */
  public int oldestSegment() {
    return segments.firstKey();
  }

  /** Returns the number of the segment that is being written. */
  public int newestSegment() {
    return SegmentPosition.segment(end);
  }

  /** Returns whether the oldest segment must be released. */
  public boolean isFull() {
    // The last block must stay: a start looks for it.
    return segments.size() > Math.max(config.segments(), kept)
        || (hasRetiredSegments() && oldestSegment() < SegmentPosition.segment(last));
  }

  /**
   * Makes all segments with blocks due for release, and has the next write begin a new one.
   *
   * @param position of a corrupt record
   * @return false if its segment was retired before; nothing is changed then
   */
  public synchronized boolean retireSegments(long position) {
    if (SegmentPosition.segment(position) <= retired) {
      return false;
    }
    retired = SegmentPosition.segment(Math.max(last, position));
    return true;
  }

  /** Returns whether a {@linkplain #retireSegments retired} segment still exists. */
  public boolean hasRetiredSegments() {
    return oldestSegment() <= retired;
  }

  /** Returns whether the group's first entry is in the older half of the segments. */
  public boolean isOld(GroupEntries entries) {
    return entries.oldestSegment() <= SegmentPosition.segment(end) - config.segments() / 2;
  }

  /** Returns the groups that have entries in the oldest segment. */
  public List<GroupEntries> groupsInOldest() {
    int oldest = segments.firstKey();
    return groups.values().stream()
        .filter(group -> group.oldestSegment() <= oldest)
        .toList();
  }

  /** Returns the last index of the group in the oldest segment, or 0 if it has no entry there. */
  public long lastIndexInOldest(GroupEntries entries) {
    return entries.lastIndexIn(segments.firstKey());
  }

  /**
   * Releases the oldest segment for reuse.
   *
   * @throws IllegalStateException if it still contains entries, or is the only one
   */
  public void releaseOldest() throws IOException {
    if (segments.size() < 2 || !groupsInOldest().isEmpty()) {
      throw new IllegalStateException("the oldest segment of the Raft log is in use");
    }
    groups
        .keySet()
        .forEach(group ->
            groups.computeIfPresent(group, (id, entries) -> entries.isUnneeded() ? null : entries));
    SegmentFile oldest = segments.firstEntry().getValue();
    segments.remove(oldest.number());
    oldest.close();
    if (oldest.size() > 2L * config.segmentBytes() || !list(directory, SPARE).isEmpty()) {
      Files.delete(oldest.path());
    } else {
      String name = String.valueOf(oldest.path().getFileName());
      Files.move(oldest.path(), oldest.path().resolveSibling(name.replace(SEGMENT, SPARE)));
    }
    // The segments must disappear in their order, because later ones rely on what the moves of
    // earlier ones did.
    SegmentFile.syncDirectory(directory);
  }

  /** Returns the size of all files. */
  public long diskBytes() throws IOException {
    long bytes = 0;
    for (Path file : list(directory, "")) {
      bytes += FileStatus.sizeOrZero(file);
    }
    return bytes;
  }

  @Override
  public void close() {
    closeAll(segments.values());
  }

  private static void closeAll(Collection<SegmentFile> files) {
    List<IOException> failures = new ArrayList<>();
    for (SegmentFile file : files) {
      try {
        file.close();
      } catch (IOException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw new UncheckedIOException(failures.get(0));
    }
  }
}

package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.quorate.api.Internal;
import io.quorate.concurrent.Termination;
import io.quorate.file.FileStatus;
import io.quorate.model.Bytes;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.segment.SegmentReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the database of a stopped process without changing a file. Not thread-safe. Blocks on disk
 * I/O. Methods throw {@link IllegalStateException} if a record is corrupt.
 *
 * @hidden
 */
@Internal
public final class DatabaseReader implements AutoCloseable {
  /** The cluster id is only part of jraft's names, which are not stored. */
  private static final PeerIds PEERS = new PeerIds(0);

  private final Deque<AutoCloseable> opened;
  private final RocksDB db;
  private final Map<String, ColumnFamilyHandle> families;
  private Optional<SegmentReader> segments = Optional.empty();

  /**
   * Persistent Raft state of a replica.
   *
   * @param lastIndex less than {@code firstIndex} if the log is empty
   */
  public record GroupState(
      long term,
      Optional<ReplicaId> vote,
      long firstIndex,
      long lastIndex,
      Optional<SnapshotMetadata> snapshot) {}

  /**
   * A log entry.
   *
   * @param membership present for a configuration entry
   * @param joint whether the previous members still count, too
   * @param data empty for an entry of Raft itself
   */
  public record Entry(
      long index, long term, Optional<Membership> membership, boolean joint, Bytes data) {
    /** Converts an entry of jraft. */
    public static Entry of(LogEntry stored, PeerIds peers) {
      byte[] data = new byte[LogRecord.dataLength(stored)];
      if (data.length > 0) {
        stored.getData().duplicate().get(data);
      }
      return new Entry(
          stored.getId().getIndex(),
          stored.getId().getTerm(),
          Optional.ofNullable(stored.getPeers())
              .filter(voters -> !voters.isEmpty())
              .map(voters -> peers.toMembership(voters, stored.getLearners())),
          stored.getOldPeers() != null && !stored.getOldPeers().isEmpty(),
          Bytes.wrap(data));
    }
  }

  private DatabaseReader(
      Deque<AutoCloseable> opened, RocksDB db, Map<String, ColumnFamilyHandle> families) {
    this.opened = opened;
    this.db = db;
    this.families = families;
  }

  /**
   * Opens the database in a data directory. A shared lock keeps its process from starting until
   * {@link #close}.
   *
   * @throws IllegalStateException if a process uses the directory, or if it contains no readable
   *     database
   */
  public static DatabaseReader open(Path dataDirectory) {
    Path directory = dataDirectory.resolve("db");
    Deque<AutoCloseable> opened = new ArrayDeque<>();
    boolean complete = false;
    try {
      if (!FileStatus.exists(directory.resolve("CURRENT"))) {
        throw new IllegalStateException(dataDirectory
            + " contains no readable database: name the --data-dir of a store or placement driver");
      }
      lock(dataDirectory, opened);
      requireSupportedLevel(dataDirectory);
      DatabaseReader reader = openDatabase(directory, opened);
      Path log = directory.resolve(SegmentStore.DIRECTORY);
      if (FileStatus.isDirectory(log)) {
        SegmentReader segments = SegmentReader.open(
            log,
            SegmentInventory.oldest(directory),
            group -> reader.bounds(new GroupId(group)).map(LogBounds::start).orElse(Long.MAX_VALUE),
            SyncedSequenceFile.read(log));
        opened.push(segments);
        reader.segments = Optional.of(segments);
      }
      complete = true;
      return reader;
    } catch (IOException | RocksDBException e) {
      throw new IllegalStateException("database in " + directory + " cannot be read: " + e, e);
    } finally {
      if (!complete) {
        Termination.closeAll(opened);
      }
    }
  }

  private static void lock(Path dataDirectory, Deque<AutoCloseable> opened) throws IOException {
    Path file = dataDirectory.resolve("LOCK");
    if (!FileStatus.exists(file)) {
      return;
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    opened.push(channel);
    boolean locked;
    try {
      locked = channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) != null;
    } catch (OverlappingFileLockException thisProcess) {
      locked = false;
    }
    if (!locked) {
      throw new IllegalStateException(
          "data directory " + dataDirectory + " is in use: stop its process first");
    }
  }

  private static void requireSupportedLevel(Path dataDirectory) throws IOException {
    try {
      DataDirectory.requireSupportedLevel(dataDirectory);
    } catch (DataDirectory.RefusedException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private static DatabaseReader openDatabase(Path directory, Deque<AutoCloseable> opened)
      throws RocksDBException {
    NativeLibrary.load(Path.of(System.getProperty("java.io.tmpdir")));
    ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
    opened.push(familyOptions);
    DBOptions options = new DBOptions().setMaxOpenFiles(256);
    opened.push(options);
    List<byte[]> names;
    try (Options plain = new Options()) {
      names = RocksDB.listColumnFamilies(plain, directory.toString());
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    RocksDB db = RocksDB.openReadOnly(
        options,
        directory.toString(),
        names.stream()
            .map(name -> new ColumnFamilyDescriptor(name, familyOptions))
            .toList(),
        handles);
    opened.push(db);
    handles.forEach(opened::push);
    Map<String, ColumnFamilyHandle> families = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      families.put(new String(names.get(i), StandardCharsets.UTF_8), handles.get(i));
    }
    return new DatabaseReader(opened, db, families);
  }

  /** Describes the loss of synced log entries, if there is one. The logs then end before it. */
  public Optional<String> logLoss() {
    return segments.flatMap(SegmentReader::loss);
  }

  public boolean hasFamily(String name) {
    return families.containsKey(name);
  }

  public Optional<byte[]> get(String family, byte[] key) {
    try {
      return Optional.ofNullable(db.get(family(family), key));
    } catch (RocksDBException e) {
      throw unreadable(family, e);
    }
  }

  /** Passes the keys and values from a key on to the visitor, until it returns false. */
  public void scan(String family, byte[] from, BiPredicate<byte[], byte[]> visitor) {
    try (RocksIterator records = db.newIterator(family(family))) {
      records.seek(from);
      while (records.isValid() && visitor.test(records.key(), records.value())) {
        records.next();
      }
      records.status();
    } catch (RocksDBException e) {
      throw unreadable(family, e);
    }
  }

  /** Returns the groups that have Raft state, ascending. */
  public List<GroupId> groups() {
    Set<GroupId> groups = new LinkedHashSet<>();
    scan(RaftDatabase.RAFT, RaftKeys.groupsStart(), (key, value) -> {
      groups.add(new GroupId(RaftKeys.getLong(key, 0)));
      return true;
    });
    return List.copyOf(groups);
  }

  public GroupState state(GroupId group) {
    HardState hard =
        record(group, RaftKeys.HARD_STATE, HardState::decode).orElse(HardState.unvoted(0));
    long first = bounds(group).map(LogBounds::first).orElse(1L);
    long inSegments = segments.map(reader -> reader.lastIndex(group.value())).orElse(0L);
    long last = inSegments > 0 ? inSegments : lastRow(group);
    return new GroupState(
        hard.term(),
        hard.vote(),
        first,
        Math.max(last, first - 1),
        record(group, RaftKeys.SNAPSHOT, SnapshotMetadata::decode));
  }

  /**
   * Returns the entry with an index within the bounds of {@link #state}; empty if it is missing.
   */
  public Optional<Entry> entry(GroupId group, long index) {
    byte[] key = RaftKeys.log(group, index);
    Optional<byte[]> sealed;
    try {
      sealed = index >= lowestInSegments(group)
          ? segments.orElseThrow().read(group.value(), index)
          : get(RaftDatabase.LOG, key);
    } catch (IOException e) {
      throw unreadable(RaftDatabase.LOG, e);
    }
    return sealed.map(value -> Entry.of(LogRecord.read(key, value, PEERS), PEERS));
  }

  /** Passes the entries after an index to the visitor, and returns the end of the log. */
  public LogEnd readLog(GroupId group, long after, Consumer<Entry> visitor) {
    GroupState state = state(group);
    LogEnd end = state
        .snapshot()
        .map(base -> new LogEnd(base.term(), base.index(), after))
        .orElse(new LogEnd(0, 0, after));
    for (long index = Math.max(state.firstIndex(), Math.min(after + 1, state.lastIndex()));
        index <= state.lastIndex();
        index++) {
      Entry entry = entry(group, index)
          .orElseThrow(
              () -> new IllegalStateException("the log of group " + group + " lacks an entry"));
      if (index > after) {
        visitor.accept(entry);
      }
      if (index > end.index()) {
        end = new LogEnd(entry.term(), index, after);
      }
    }
    return end;
  }

  private long lowestInSegments(GroupId group) {
    return segments
        .map(reader -> reader.lowestIndex(group.value()).orElse(Long.MAX_VALUE))
        .orElse(Long.MAX_VALUE);
  }

  private long lastRow(GroupId group) {
    try (RocksIterator rows = db.newIterator(family(RaftDatabase.LOG))) {
      rows.seekForPrev(RaftKeys.log(group, lowestInSegments(group) - 1));
      rows.status();
      return rows.isValid() && RaftKeys.getLong(rows.key(), 0) == group.value()
          ? RaftKeys.getLong(rows.key(), Long.BYTES)
          : 0;
    } catch (RocksDBException e) {
      throw unreadable(RaftDatabase.LOG, e);
    }
  }

  private Optional<LogBounds> bounds(GroupId group) {
    return record(group, RaftKeys.BOUNDS, LogBounds::decode);
  }

  private <T> Optional<T> record(GroupId group, byte kind, BiFunction<byte[], byte[], T> decoder) {
    byte[] key = RaftKeys.raft(group, kind);
    return get(RaftDatabase.RAFT, key).map(value -> decoder.apply(key, value));
  }

  private ColumnFamilyHandle family(String name) {
    ColumnFamilyHandle handle = families.get(name);
    if (handle == null) {
      throw new IllegalStateException("the database has no column family " + name);
    }
    return handle;
  }

  private static IllegalStateException unreadable(String family, Exception cause) {
    return new IllegalStateException(
        "column family " + family + " cannot be read: " + cause.getMessage(), cause);
  }

  @Override
  public void close() {
    Termination.closeAll(opened);
  }
}

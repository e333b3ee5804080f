package io.quorate.region.storage.format;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.raft.LogEntry;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.List;

/**
 * Encodes the column family {@code meta}: {@code kind ‖ region id → format ‖ fields ‖ checksum}.
 * Stateless.
 */
public final class RegionMeta {
  public static final byte DESCRIPTOR = 'd';
  public static final byte APPLIED = 'a';
  public static final byte GC_SAFE_POINT = 'f';
  public static final byte TOMBSTONE = 't';
  public static final byte LINEAGE = 'l';
  public static final byte REPLICA = 'r';
  public static final byte GC_CHECKPOINT = 'h';
  public static final byte MERGE = 'm';
  public static final byte MIN_START = 's';

  /**
   * Exists while the data may contain a file of entries that are not applied, see
   * {@code Ingestion}.
   */
  public static final byte INGESTING = 'g';

  /**
   * Exists if every key of the replica is in the {@code HeadIndex}. Contains its
   * {@code ReplicaIndex.Stage}.
   */
  public static final byte INDEXED = 'i';

  /** The counters of a replica as if nothing were removed, see {@code ReplicaCounters}. */
  public static final byte WRITTEN = 'c';

  /** What garbage collection has removed of {@link #WRITTEN}. */
  public static final byte REMOVED = 'o';

  /** The log entry of which only the first commands are applied, see {@link Position#commands}. */
  public static final byte PARTIAL_ENTRY = 'e';

  /**
   * The parts of a write that is too large for one batch, see {@code StagedWrite}. Their numbers
   * follow the region id.
   */
  private static final byte STAGED = 'w';

  /** Kinds that are part of the region's replicated state and included in its snapshots. */
  public static final List<Byte> STATE = List.of(
      DESCRIPTOR,
      APPLIED,
      GC_SAFE_POINT,
      LINEAGE,
      GC_CHECKPOINT,
      MERGE,
      MIN_START,
      INGESTING,
      WRITTEN,
      REMOVED);

  public static final int FORMAT = 1;
  /** Format of an applied position whose effects are still partly staged. */
  private static final int FORMAT_UNFINISHED = 2;

  /** Is added to both formats of an applied position that lies inside an entry. */
  private static final int INSIDE_ENTRY = 2;

  private static final int KEY_BYTES = 9;

  private RegionMeta() {}

  /**
   * Applied position of a region.
   *
   * @param index index of the last applied entry
   * @param term term of this entry
   * @param lastRevision greatest revision applied so far
   * @param commands number of applied commands of the next entry. Unless it is 0, {@code term} may
   *     be that of an earlier entry
   */
  public record Position(long index, long term, long lastRevision, int commands) {
    /** Creates the position after an entry. */
    public Position(long index, long term, long lastRevision) {
      this(index, term, lastRevision, 0);
    }

    public boolean isInsideEntry() {
      return commands > 0;
    }

    /** Returns the index of the last entry that may have visible effects. */
    public long startedIndex() {
      return isInsideEntry() ? index + 1 : index;
    }
  }

  public static byte[] key(byte kind, RegionId region) {
    return new ByteWriter(KEY_BYTES).putByte(kind).putLong(region.value()).toByteArray();
  }

  public static byte[] stagedPart(RegionId region, int number) {
    return new ByteWriter(KEY_BYTES + Integer.BYTES)
        .putByte(STAGED)
        .putLong(region.value())
        .putInt(number)
        .toByteArray();
  }

  public static RegionId region(byte[] key) {
    ByteReader in = new ByteReader(key, "meta key");
    in.takeByte();
    return new RegionId(in.takeLong());
  }

  public static byte[] descriptor(RegionDescriptor descriptor) {
    return new ByteWriter(64)
        .putByte(FORMAT)
        .putRaw(Bytes.wrap(Wire.region(descriptor).toByteArray()))
        .putChecksum(0)
        .toByteArray();
  }

  public static RegionDescriptor descriptor(byte[] record) {
    ByteReader in = open(record, "region descriptor");
    try {
      return Wire.region(
          io.quorate.proto.RegionDescriptor.parseFrom(in.takeRest().unsafeArray()));
    } catch (InvalidProtocolBufferException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }

  public static byte[] position(Position position) {
    return position(FORMAT, position);
  }

  /** Encodes a position whose effects are still partly staged. */
  public static byte[] unfinished(Position position) {
    return position(FORMAT_UNFINISHED, position);
  }

  public static boolean isUnfinished(byte[] position) {
    return position.length > 0
        && (position[0] == FORMAT_UNFINISHED || position[0] == FORMAT_UNFINISHED + INSIDE_ENTRY);
  }

  private static byte[] position(int format, Position position) {
    ByteWriter out = new ByteWriter(32)
        .putByte(position.isInsideEntry() ? format + INSIDE_ENTRY : format)
        .putVarint(position.index())
        .putVarint(position.term())
        .putVarint(position.lastRevision());
    if (position.isInsideEntry()) {
      out.putVarint(position.commands());
    }
    return out.putChecksum(0).toByteArray();
  }

  public static Position position(byte[] record) {
    int format = isUnfinished(record) ? FORMAT_UNFINISHED : FORMAT;
    boolean inside = record.length > 0 && record[0] == format + INSIDE_ENTRY;
    ByteReader in = open(record, "applied position", inside ? format + INSIDE_ENTRY : format);
    return new Position(
        in.takeVarint(), in.takeVarint(), in.takeVarint(), inside ? (int) in.takeVarint() : 0);
  }

  public static byte[] partialEntry(LogEntry entry) {
    return new ByteWriter(32)
        .putByte(FORMAT)
        .putVarint(entry.index())
        .putVarint(entry.term())
        .putLast(entry.data())
        .putChecksum(0)
        .toByteArray();
  }

  public static LogEntry partialEntry(byte[] record) {
    ByteReader in = open(record, "partly applied log entry");
    return new LogEntry(in.takeVarint(), in.takeVarint(), in.takeRest());
  }

  public static byte[] number(long number) {
    return new ByteWriter(16).putByte(FORMAT).putVarint(number).putChecksum(0).toByteArray();
  }

  public static long number(byte[] record, String what) {
    return open(record, what).takeVarint();
  }

  public static ByteReader open(byte[] record, String what) {
    return open(record, what, FORMAT);
  }

  static ByteReader open(byte[] record, String what, int expected) {
    ByteReader in = new ByteReader(record, what).checkWhole();
    int format = in.takeByte();
    if (format != expected) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    return in;
  }
}

package io.quorate.region.storage.format;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.MergeState;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Header of a range snapshot: the region's records in the column family {@code meta}, by kind. The
 * receiver reads it before it fetches the files.
 *
 * @param records records as stored
 * @param withHeads whether the files contain heads, with versions in place. Older builds refuse
 *     such a header
 */
public record SnapshotDescription(Map<Byte, Bytes> records, boolean withHeads) {
  private static final int FORMAT = 1;
  private static final int FORMAT_WITH_HEADS = 2;

  public SnapshotDescription {
    records = Map.copyOf(records);
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(256)
        .putByte(withHeads ? FORMAT_WITH_HEADS : FORMAT)
        .putVarint(records.size());
    new TreeMap<>(records).forEach((kind, record) -> out.putByte(kind).putBytes(record));
    return out.putChecksum(0).toByteArray();
  }

  public static SnapshotDescription decode(byte[] description) {
    boolean withHeads = description.length > 0 && description[0] == FORMAT_WITH_HEADS;
    ByteReader in = RegionMeta.open(
        description, "snapshot description", withHeads ? FORMAT_WITH_HEADS : FORMAT);
    int count = in.takeCount();
    Map<Byte, Bytes> records = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      byte kind = (byte) in.takeByte();
      records.put(kind, in.takeBytes());
    }
    return new SnapshotDescription(records, withHeads);
  }

  public RegionDescriptor descriptor() {
    return RegionMeta.descriptor(need(RegionMeta.DESCRIPTOR));
  }

  public RegionMeta.Position position() {
    return RegionMeta.position(need(RegionMeta.APPLIED));
  }

  public MergeState merges() {
    @Nullable Bytes record = records.get(RegionMeta.MERGE);
    return MergeRecord.decode(record == null ? null : record.toByteArray());
  }

  private byte[] need(byte kind) {
    @Nullable Bytes record = records.get(kind);
    if (record == null) {
      throw new CorruptDataException("the snapshot has no record of kind " + (char) kind);
    }
    return record.toByteArray();
  }
}

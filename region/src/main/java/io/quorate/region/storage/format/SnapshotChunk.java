package io.quorate.region.storage.format;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive records of one column family in a snapshot, as they are stored. The transfer adds the
 * checksum.
 */
public record SnapshotChunk(String family, List<Entry> entries) {
  private static final int FORMAT = 1;

  /** Bytes that the lengths of a key and a value take at most. */
  private static final int LENGTH_BYTES = 10;

  /** A record of the family. */
  public record Entry(Bytes key, Bytes value) {}

  public SnapshotChunk {
    entries = List.copyOf(entries);
  }

  /** Returns a chunk with only the last key, which tells a sender where this chunk has ended. */
  public SnapshotChunk cursor() {
    return new SnapshotChunk(family, List.of(new Entry(lastKey(), Bytes.EMPTY)));
  }

  public Bytes lastKey() {
    if (entries.isEmpty()) {
      throw new CorruptDataException("snapshot chunk has no record");
    }
    return entries.get(entries.size() - 1).key();
  }

  public byte[] encode() {
    int bytes = 1 + family.length() + LENGTH_BYTES;
    for (Entry entry : entries) {
      bytes += entry.key().length() + entry.value().length() + LENGTH_BYTES;
    }
    ByteWriter out = new ByteWriter(bytes)
        .putByte(FORMAT)
        .putBytes(Bytes.utf8(family))
        .putVarint(entries.size());
    entries.forEach(entry -> out.putBytes(entry.key()).putBytes(entry.value()));
    return out.toByteArray();
  }

  public static SnapshotChunk decode(byte[] chunk) {
    ByteReader in = new ByteReader(chunk, "snapshot chunk");
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    String family = new String(in.takeBytes().unsafeArray(), StandardCharsets.UTF_8);
    int count = in.takeCount();
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes key = in.takeBytes();
      entries.add(new Entry(key, in.takeBytes()));
    }
    if (!in.isDone()) {
      throw in.corrupt("bytes follow the last record");
    }
    return new SnapshotChunk(family, entries);
  }
}

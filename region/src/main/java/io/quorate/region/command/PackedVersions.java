package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.Version;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list of versions that needs about as much heap as their {@link KeyVersion#weight}. As objects, short
 * keys need three times as much.
 */
final class PackedVersions extends AbstractList<KeyVersion> implements RandomAccess {
  private final List<byte[]> packed = new ArrayList<>();

  /** Reads the live keys of a scan. */
  PackedVersions(KeyWalk walk) {
    while (walk.next()) {
      if (walk.isLive()) {
        packed.add(pack(walk.key(), walk.version()));
      }
    }
  }

  private static byte[] pack(Bytes key, Version version) {
    return new ByteWriter(64 + key.length() + version.value().length())
        .putBytes(key)
        .putVarint(version.modRevision())
        .putVarint(version.sub())
        .putVarint(version.createRevision())
        .putVarint(version.version())
        .putLong(version.lease())
        .putBytes(version.value())
        .putVarint(version.ttlMillis())
        .toByteArray();
  }

  @Override
  public KeyVersion get(int index) {
    ByteReader in = new ByteReader(packed.get(index), "packed version");
    return new KeyVersion(
        in.takeBytes(),
        new Version(
            in.takeVarint(),
            (int) in.takeVarint(),
            in.takeVarint(),
            in.takeVarint(),
            in.takeLong(),
            in.takeBytes(),
            in.takeVarint()));
  }

  @Override
  public int size() {
    return packed.size();
  }
}

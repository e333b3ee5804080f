package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Encodes the column family {@code changes}: {@code region ‖ revision ‖ sub → format ‖ kind ‖ user
 * key ‖ checksum}. Format 2 has the position of the replaced version before the key, and format 3
 * also the length of its value. Stateless.
 */
final class ChangeRecord {
  private static final int FORMAT = 1;
  private static final int FORMAT_WITH_REPLACED = 2;
  private static final int FORMAT_WITH_LENGTH = 3;
  private static final int PUT = 1;
  private static final int DELETE = 2;

  static final ChangeRevision NOTHING = new ChangeRevision(0, 0);

  private ChangeRecord() {}

  /**
   * A decoded index entry.
   *
   * @param key user key
   * @param delete whether the key was deleted
   * @param replaced position of the live version that the change replaced: {@link #NOTHING} if
   *     there was none, empty if it is not recorded
   * @param replacedBytes length of that version's value, if it is recorded
   */
  record Change(
      Bytes key, boolean delete, Optional<ChangeRevision> replaced, OptionalInt replacedBytes) {
    boolean replacesNothing() {
      return replaced.isPresent() && replaced.get().equals(NOTHING);
    }
  }

  static byte[] key(RegionId region, long revision, int sub) {
    return new ByteWriter(20)
        .putLong(region.value())
        .putLong(revision)
        .putInt(sub)
        .toByteArray();
  }

  static ChangeRevision position(byte[] key) {
    ByteReader in = new ByteReader(key, "change key");
    in.takeLong();
    return new ChangeRevision(in.takeLong(), in.takeInt());
  }

  static byte[] encode(Mutation mutation) {
    return new ByteWriter(6 + mutation.key().length())
        .putByte(FORMAT)
        .putByte(mutation.version().isLive() ? PUT : DELETE)
        .putRaw(mutation.key())
        .putChecksum(0)
        .toByteArray();
  }

  /**
   * Encodes a change with the version that it replaced.
   *
   * @param valueBytes length of its value
   */
  static byte[] encode(Mutation mutation, Version replaced, OptionalInt valueBytes) {
    Version live = replaced.orAbsent();
    ByteWriter out = new ByteWriter(32 + mutation.key().length())
        .putByte(valueBytes.isPresent() ? FORMAT_WITH_LENGTH : FORMAT_WITH_REPLACED)
        .putByte(mutation.version().isLive() ? PUT : DELETE)
        .putVarint(live.modRevision())
        .putVarint(live.sub());
    valueBytes.ifPresent(out::putVarint);
    return out.putRaw(mutation.key()).putChecksum(0).toByteArray();
  }

  static Change decode(byte[] record) {
    ByteReader in = new ByteReader(record, "change record").checkWhole();
    int format = in.takeByte();
    if (format < FORMAT || format > FORMAT_WITH_LENGTH) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    boolean delete = in.takeByte() == DELETE;
    Optional<ChangeRevision> replaced = format == FORMAT
        ? Optional.empty()
        : Optional.of(new ChangeRevision(in.takeVarint(), (int) in.takeVarint()));
    OptionalInt length =
        format == FORMAT_WITH_LENGTH ? OptionalInt.of((int) in.takeVarint()) : OptionalInt.empty();
    return new Change(in.takeRest(), delete, replaced, length);
  }
}

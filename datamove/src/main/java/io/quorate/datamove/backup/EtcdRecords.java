package io.quorate.datamove.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.etcd.EtcdMessages;
import io.quorate.model.Bytes;
import io.quorate.proto.AuthRole;
import java.nio.ByteBuffer;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Decodes the records in the buckets of etcd 3.4 to 3.6. Throws {@link BackupException} if one is
 * invalid. Pure.
 */
final class EtcdRecords {
  /**
   * A revision is its main part (8 bytes, big-endian), an underscore and its sub-revision (8). A
   * deletion has one more.
   */
  private static final int REVISION_BYTES = 17;

  private EtcdRecords() {}

  /** Returns the main part of a stored revision. */
  static long revision(byte[] stored) {
    if (stored.length < REVISION_BYTES) {
      throw new BackupException(
          "the snapshot is corrupt: a revision has " + stored.length + " bytes");
    }
    return ByteBuffer.wrap(stored).getLong();
  }

  /** Decodes a record of the bucket {@code key}. A deletion has version 0. */
  static KeyValue change(byte[] revision, byte[] value) {
    KeyValue kv;
    try {
      kv = EtcdMessages.keyValue(io.quorate.proto.etcd.mvcc.KeyValue.parseFrom(value));
    } catch (InvalidProtocolBufferException e) {
      throw corrupt(e);
    }
    return revision.length > REVISION_BYTES
        ? new KeyValue(kv.key(), Bytes.EMPTY, 0, revision(revision), 0, 0)
        : kv;
  }

  /** Decodes a record of the bucket {@code lease}: id (field 1) and granted time to live (2). */
  static Manifest.BackupLease lease(byte[] value) {
    UnknownFieldSet lease = fields(ByteString.copyFrom(value));
    return new Manifest.BackupLease(number(lease, 1), number(lease, 2));
  }

  /**
   * Decodes a record of the bucket {@code authUsers}: name (field 1), password hash (2), roles (3),
   * options (4).
   */
  static User user(byte[] value) {
    UnknownFieldSet user = fields(ByteString.copyFrom(value));
    SortedSet<String> roles = new TreeSet<>();
    user.getField(3).getLengthDelimitedList().forEach(role -> roles.add(role.toStringUtf8()));
    boolean noPassword = number(fields(bytes(user, 4)), 1) != 0;
    return new User(
        bytes(user, 1).toStringUtf8(), bytes(user, 2).toStringUtf8(), noPassword, roles, 0);
  }

  /** Decodes a record of the bucket {@code authRoles}, which has the same fields as Quorate's. */
  static Role role(byte[] value) {
    try {
      AuthRole role = AuthRole.parseFrom(value);
      return new Role(role.getName(), role.getPermissionsList());
    } catch (InvalidProtocolBufferException e) {
      throw corrupt(e);
    }
  }

  private static UnknownFieldSet fields(ByteString message) {
    try {
      return UnknownFieldSet.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw corrupt(e);
    }
  }

  private static long number(UnknownFieldSet message, int field) {
    return message.getField(field).getVarintList().stream().findFirst().orElse(0L);
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    return message.getField(field).getLengthDelimitedList().stream()
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  private static BackupException corrupt(InvalidProtocolBufferException e) {
    return new BackupException("the snapshot is corrupt: " + e.getMessage(), e);
  }
}

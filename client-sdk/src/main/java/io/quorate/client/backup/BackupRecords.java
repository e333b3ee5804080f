package io.quorate.client.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.api.Internal;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.proto.AuthRules;
import java.util.Optional;

/**
 * Leases, users and roles in the form of keys, so that they are stored in a {@link BackupBlock}.
 * Such a record has an empty key, which no user key has, and its kind in place of the version.
 * Pure.
 *
 * @hidden
 */
@Internal
public final class BackupRecords {
  private static final long LEASE = -2;
  private static final long AUTH = -3;
  private static final long NAMESPACE = -4;

  private BackupRecords() {}

  /**
   * Returns a record of the time to live with which a lease was granted; 0 if the lease has ended.
   */
  public static KeyValue lease(long id, long ttlSeconds) {
    return new KeyValue(Bytes.EMPTY, Bytes.EMPTY, ttlSeconds, 0, LEASE, id);
  }

  public static boolean isLease(KeyValue record) {
    return record.key().isEmpty() && record.version() == LEASE;
  }

  /** Returns the time to live of a lease record. */
  public static long ttlSeconds(KeyValue lease) {
    return lease.createRevision();
  }

  /** Returns a record of all users, with their password hashes, and all roles. */
  public static KeyValue auth(AuthImage image) {
    return new KeyValue(
        Bytes.EMPTY, Bytes.wrap(image.message(/* hashes= */ true).toByteArray()), 0, 0, AUTH, 0);
  }

  public static boolean isAuth(KeyValue record) {
    return record.key().isEmpty() && record.version() == AUTH;
  }

  /** Returns the users and roles of a record. */
  public static AuthImage authImage(KeyValue auth) {
    try {
      return AuthImage.of(AuthRules.parseFrom(auth.value().unsafeArray()));
    } catch (InvalidProtocolBufferException e) {
      throw new BackupException("the record of users and roles is corrupt: " + e.getMessage(), e);
    }
  }

  /** Returns a record of the namespace that a snapshot holds. */
  public static KeyValue namespace(String name) {
    return new KeyValue(Bytes.EMPTY, Bytes.utf8(name), 0, 0, NAMESPACE, 0);
  }

  /** Returns the name in a record of a namespace; empty for any other record. */
  public static Optional<String> namespaceOf(KeyValue record) {
    return record.key().isEmpty() && record.version() == NAMESPACE
        ? Optional.of(record.value().toUtf8())
        : Optional.empty();
  }
}

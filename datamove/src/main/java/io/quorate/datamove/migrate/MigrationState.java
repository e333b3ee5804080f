package io.quorate.datamove.migrate;

import io.quorate.client.backup.BackupException;
import io.quorate.model.Bytes;
import java.util.Base64;
import java.util.Optional;

/**
 * Progress of a migration, stored in the new cluster. Immutable.
 *
 * @param source id of the etcd cluster
 * @param followed all changes up to this revision are applied
 * @param copiedAt greatest revision at which a page of keys was read: the new cluster's history
 *     begins here
 * @param copyFrom first key that is still to be copied; empty once all are
 * @param again whether the new cluster may have keys that the source has deleted since, because
 *     changes were missed
 */
record MigrationState(
    long source, long followed, long copiedAt, Optional<Bytes> copyFrom, boolean again) {
  private static final String FORMAT = "1";

  /** Returns the state before the first key is copied. */
  static MigrationState start(long source, long revision) {
    return new MigrationState(source, revision, revision, Optional.of(Bytes.EMPTY), false);
  }

  /**
   * Returns the state after the source has removed changes that were not applied yet: all keys are
   * compared again.
   */
  MigrationState restart(long revision) {
    return new MigrationState(source, revision, revision, Optional.of(Bytes.EMPTY), true);
  }

  boolean isCopied() {
    return copyFrom.isEmpty();
  }

  /** Returns whether the new cluster equals the source as of {@link #followed}. */
  boolean isWhole() {
    return isCopied() && followed >= copiedAt;
  }

  MigrationState followed(long revision) {
    return new MigrationState(source, revision, copiedAt, copyFrom, again);
  }

  MigrationState copied(Optional<Bytes> next, long revision) {
    return new MigrationState(
        source, followed, Math.max(copiedAt, revision), next, again && next.isPresent());
  }

  Bytes encode() {
    return Bytes.utf8(String.join(
        " ",
        FORMAT,
        Long.toUnsignedString(source),
        Long.toString(followed),
        Long.toString(copiedAt),
        Boolean.toString(again),
        copyFrom
            .map(key -> "from:" + Base64.getEncoder().encodeToString(key.toByteArray()))
            .orElse("copied")));
  }

  static MigrationState decode(Bytes record) {
    String[] parts = record.toUtf8().split(" ", -1);
    if (parts.length != 6 || !parts[0].equals(FORMAT)) {
      throw new BackupException(
          "the new cluster contains a migration of another version: " + record);
    }
    return new MigrationState(
        Long.parseUnsignedLong(parts[1]),
        Long.parseLong(parts[2]),
        Long.parseLong(parts[3]),
        parts[5].startsWith("from:")
            ? Optional.of(Bytes.wrap(Base64.getDecoder().decode(parts[5].substring(5))))
            : Optional.empty(),
        Boolean.parseBoolean(parts[4]));
  }
}

package io.quorate.datamove.mirror;

import io.quorate.client.migration.MigrationKeys;
import io.quorate.model.Bytes;

/** The keys in which a mirror keeps its state in the target. Their names are a stored format. */
record OwnKeys(String name) {
  /** Begins the checkpoint of a mirror that has ended for good. No release can parse that. */
  static final String PROMOTED = "promoted ";

  /** Returns whether a key belongs to a mirror or a migration. Such keys are not copied. */
  static boolean isInternal(Bytes key) {
    return key.startsWith(MirrorTarget.OWN_KEYS) || key.startsWith(MigrationKeys.PREFIX);
  }

  Bytes prefix() {
    return key("");
  }

  Bytes checkpoint() {
    return key("checkpoint");
  }

  Bytes source() {
    return key("source");
  }

  Bytes into() {
    return key("into");
  }

  Bytes lock() {
    return key("lock");
  }

  /** Has the {@link StandbyLeases}. */
  Bytes leases() {
    return key("leases");
  }

  /** Has the {@link OwnWrites#marker} of one of the transactions that run at the same time. */
  Bytes marker(int slot) {
    return key("written/" + slot);
  }

  private Bytes key(String suffix) {
    return MirrorTarget.OWN_KEYS.concat(Bytes.utf8(name + "/" + suffix));
  }
}

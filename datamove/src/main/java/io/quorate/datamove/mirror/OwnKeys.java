package io.quorate.datamove.mirror;

import io.quorate.client.changes.ChangeSinkException;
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

  /** Throws if the value of the checkpoint says that the mirror has ended for good. */
  void requireNotPromoted(Bytes checkpoint) {
    if (checkpoint.toUtf8().startsWith(PROMOTED)) {
      throw new ChangeSinkException("the target was promoted, which has ended mirror " + name
          + " for good: do not start it again");
    }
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

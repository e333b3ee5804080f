package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.InboundCopy;

/** How a whole restore begins, by what it finds in its target. Pure. */
enum RestoreStart {
  /** Closes an empty target. */
  CLOSE,
  /** Takes over a target that was closed before its source was known. */
  RESERVED,
  /** Continues an unfinished restore. */
  RESUME,
  /** Continues a restore that could not close its target: one of release 0.7, or below level 14. */
  RESUME_OPEN,
  /** Does nothing, since the restore has finished. Clients may have changed anything since. */
  FINISHED;

  /**
   * What a target contains.
   *
   * @param barrier whether a restore holds a GC barrier. Those of older versions close nothing
   */
  record Target(InboundCopy copy, boolean keys, boolean barrier) {}

  /** Returns the words that tell a source from others. */
  static String sourceOf(Manifest manifest) {
    return new RestoredSource(manifest.keys(), manifest.revision(), manifest.clusterId()).text();
  }

  /** @throws BackupException if the restore must not begin */
  static RestoreStart of(Target target, String source, boolean resume) {
    InboundCopy copy = target.copy();
    boolean closed = InboundCopies.isClosed(copy);
    if (closed && !copy.getSource().isEmpty()) {
      if (resume && !copy.getMigration() && copy.getSource().equals(source)) {
        return RESUME;
      }
      throw new BackupException(InboundCopies.describe(copy) + " has not finished here"
          + (resume ? ", and this source has " + source : "") + ": run "
          + InboundCopies.advice(copy));
    }
    if (resume && RestoredSource.isComplete(copy) && copy.getSource().equals(source)) {
      return FINISHED;
    }
    if (!target.keys()) {
      return closed ? RESERVED : CLOSE;
    }
    if (!resume) {
      throw hasKeys();
    }
    if (closed) {
      return RESUME;
    }
    if (target.barrier() && copy.getRun() == InboundCopies.NO_RUN) {
      return RESUME_OPEN;
    }
    throw new BackupException(
        "the cluster already has keys, and no restore is unfinished here: use it as it is, or restore into a new cluster");
  }

  static BackupException hasKeys() {
    return new BackupException(
        "the cluster already has keys: restore into a new cluster, or continue a restore with --resume");
  }
}

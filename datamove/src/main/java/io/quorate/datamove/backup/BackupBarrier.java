package io.quorate.datamove.backup;

import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.placement.PlacementException;
import io.quorate.datamove.transfer.TargetHistory;
import io.quorate.model.Protocol;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.PlacementError;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/** Holds the GC barrier of a backup or a restore until it is closed. */
final class BackupBarrier implements AutoCloseable {
  private static final Duration BACKUP_TTL = Duration.ofSeconds(60);
  private static final Duration RESTORE_TTL = Duration.ofDays(1);

  private final BarrierKeeper keeper;
  private boolean keep;
  private boolean closed;

  private BackupBarrier(BarrierKeeper keeper, boolean keep) {
    this.keeper = keeper;
    this.keep = keep;
  }

  /** Creates a barrier at the newest revision. */
  static BackupBarrier ofBackup(QuorateClient client) {
    String name = "backup-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    return new BackupBarrier(
        BarrierKeeper.hold(client.placement().history(), name, "quorate backup", 0, BACKUP_TTL),
        false);
  }

  /**
   * Continues the barrier of an interrupted restore, or creates one. Regions accept only versions
   * above the GC safe point, so it remains for a day unless the restore is {@link #complete}.
   */
  static BackupBarrier ofRestore(QuorateClient client) {
    // Not the newest revision: in a namespace, that may be above those of the backup.
    return new BackupBarrier(
        BarrierKeeper.hold(
            client.placement().history(),
            Protocol.RESTORE_BARRIER,
            InboundCopies.barrierOwner(/* migration= */ false),
            TargetHistory.FIRST_REVISION,
            RESTORE_TTL),
        true);
  }

  long revision() {
    return keeper.revision();
  }

  /** Throws if the barrier is known to have expired. */
  void check() {
    keeper.lost().ifPresent(reason -> {
      throw lost(reason);
    });
  }

  /** Throws unless PD still has the barrier. A recovery that loses data deletes it. */
  void confirm() {
    try {
      keeper.confirm();
    } catch (CompletionException e) {
      throw e.getCause() instanceof PlacementException refused
              && refused.code() == PlacementError.Code.STALE
          ? lost(String.valueOf(refused.getMessage()))
          : e;
    }
  }

  private static BackupException lost(String reason) {
    return new BackupException(
        "the GC barrier expired or was released: " + reason + "; start again");
  }

  /** Declares that no later process needs the barrier. */
  void complete() {
    keep = false;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    if (keep) {
      keeper.leave();
    } else {
      keeper.close();
    }
  }
}

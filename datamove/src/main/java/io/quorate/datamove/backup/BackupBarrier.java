package io.quorate.datamove.backup;

import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.placement.HistoryClient;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Keeps the history of a backup or a restore readable until it is closed. */
final class BackupBarrier implements AutoCloseable {
  private static final Duration TTL = Duration.ofSeconds(60);

  private final BarrierKeeper keeper;

  /** Creates a barrier at the newest revision. */
  BackupBarrier(HistoryClient history, String what) {
    String name = what + "-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    this.keeper = BarrierKeeper.hold(history, name, "quorate " + what, 0, TTL);
  }

  long revision() {
    return keeper.revision();
  }

  /** Throws if the barrier has expired. */
  void check() {
    keeper.lost().ifPresent(why -> {
      throw new BackupException("the GC barrier expired before the backup was complete: " + why);
    });
  }

  @Override
  public void close() {
    keeper.close();
  }
}

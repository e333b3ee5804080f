package io.quorate.datamove.archive;

import io.quorate.client.placement.HistoryClient;
import io.quorate.concurrent.Futures;
import io.quorate.model.Protocol;
import java.time.Duration;

/**
 * Tells PD that an archive is up to date, so that {@code quorate status} and an alert name one that
 * is not. Thread-safe. Does not block.
 */
record ArchiveHeartbeat(HistoryClient history, String name, String owner) {
  private static final Duration TTL = Duration.ofMinutes(1);

  /** Makes the archive known. A known one stays silent until it is up to date. */
  void register() {
    // A failure is repeated with the next renewal. A PD of release 0.9 refuses each.
    Futures.ignore(
        history.hold(name, owner, Protocol.ARCHIVE_HEARTBEAT, TTL).exceptionally(failure -> 0L));
  }

  void renew() {
    Futures.ignore(history.renew(name).exceptionally(failure -> {
      register();
      return 0L;
    }));
  }
}

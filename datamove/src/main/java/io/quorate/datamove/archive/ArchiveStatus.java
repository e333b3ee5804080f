package io.quorate.datamove.archive;

import java.util.Optional;

/**
 * Records in the archive and in PD that a running archive is up to date. Not thread-safe. Blocks on
 * I/O.
 */
final class ArchiveStatus {
  private final ArchiveRole role;
  private final MomentFile time;
  private final ArchiveHeartbeat heartbeat;
  private final Confirmation stored = new Confirmation();
  private final Confirmation restorable = new Confirmation();

  /** @param heartbeat is used only by the archive that reports for all namespaces */
  ArchiveStatus(ArchiveRole role, MomentFile time, ArchiveHeartbeat heartbeat) {
    this.role = role;
    this.time = time;
    this.heartbeat = heartbeat;
  }

  /** Returns the last moment at which an earlier process was up to date. */
  Optional<Moment> start() {
    if (role instanceof ArchiveRole.First) {
      heartbeat.register();
    }
    return time.read();
  }

  /** Receives a moment up to which the users and roles are archived. */
  void onSample(Moment moment, long nanos) {
    stored.offer(moment, nanos);
    restorable.offer(moment, nanos);
  }

  /**
   * Receives the last durable revision.
   *
   * @param hasBase whether a base backup leads to it
   */
  void onDurable(long revision, boolean hasBase) {
    long now = System.nanoTime();
    stored.confirm(revision, now).ifPresent(time::write);
    long own = hasBase ? revision : 0;
    if (role instanceof ArchiveRole.Tenant tenant) {
      tenant.onRestorable().accept(own);
    } else if (role instanceof ArchiveRole.First first
        && restorable.confirm(Math.min(own, first.others().getAsLong()), now).isPresent()) {
      heartbeat.renew();
    }
  }
}

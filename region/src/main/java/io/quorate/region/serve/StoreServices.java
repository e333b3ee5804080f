package io.quorate.region.serve;

import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.BatchCounter;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.call.Alarm;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.lease.SharedLeaseContext;
import io.quorate.region.serve.watch.ResolvedRevisionLoop;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Dependencies that a store provides to the hosts of its regions. Owned by the store's engine.
 *
 * @param config limits for each region
 * @param moves limits for moving replicas
 * @param oracle revision oracle
 * @param regionThreads run the mailboxes
 * @param readerThreads run range reads; may reject tasks
 * @param scanThreads run the slices of long range reads; may reject tasks
 * @param clock monotonic time in nanoseconds
 * @param alarm runs tasks after short delays on this clock
 * @param listener notified of leadership changes and failures
 * @param leases lease state that all regions share
 * @param resolved requests resolved revisions for all regions
 * @param space which regions refuse writes for lack of disk space
 * @param readRounds counts the reads that share a confirmation of leadership
 * @param throttle delays writes while compactions are behind
 * @param background limits background work while clients are active
 * @param active the replicas that timers must visit
 */
public record StoreServices(
    RegionHostConfig config,
    MoveLimits moves,
    Oracle oracle,
    Executor regionThreads,
    Executor readerThreads,
    Executor scanThreads,
    LongSupplier clock,
    Alarm alarm,
    RegionListener listener,
    SharedLeaseContext leases,
    ResolvedRevisionLoop resolved,
    SpaceGate space,
    BatchCounter readRounds,
    WriteThrottle throttle,
    BackgroundBudget background,
    ActiveRegions active) {

  /** Creates services that never delay writes. */
  public StoreServices(
      RegionHostConfig config,
      MoveLimits moves,
      Oracle oracle,
      Executor regionThreads,
      Executor readerThreads,
      Executor scanThreads,
      LongSupplier clock,
      Alarm alarm,
      RegionListener listener,
      SharedLeaseContext leases,
      ResolvedRevisionLoop resolved,
      SpaceGate space,
      BatchCounter readRounds) {
    this(
        config,
        moves,
        oracle,
        regionThreads,
        readerThreads,
        scanThreads,
        clock,
        alarm,
        listener,
        leases,
        resolved,
        space,
        readRounds,
        new WriteThrottle(),
        new BackgroundBudget(),
        new ActiveRegions());
  }
}

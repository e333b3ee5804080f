package io.quorate.region.serve.watch;

import io.quorate.model.RegionId;
import io.quorate.raft.LogListener;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.SettledLeader;
import io.quorate.region.command.EntryResult;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.write.InFlightWrites;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.watch.WatchHub;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends the idle periods of one replica, and reports its term changes to the store.
 * Thread-safe.
 */
final class IdleDetector implements LogListener {
  /** Ticks without a write before a period is tried. A busy region would only end it again. */
  private static final int QUIET_TICKS = 4;

  private final RegionContext context;
  private final RegionId region;
  private final InFlightWrites inFlight;
  private final ReplicatedLog<EntryResult> raft;
  private final WatchHub hub;
  private final IdleRegions store;
  private final AtomicInteger quietTicks = new AtomicInteger();

  /** The last period; it may have ended. Written on the mailbox. */
  private volatile IdleRegions.@Nullable Period period;

  IdleDetector(
      RegionContext context,
      InFlightWrites inFlight,
      ReplicatedLog<EntryResult> raft,
      WatchHub hub,
      IdleRegions store) {
    this.context = context;
    this.region = context.descriptor().id();
    this.inFlight = inFlight;
    this.raft = raft;
    this.hub = hub;
    this.store = store;
  }

  @Override
  public void beforeAppend() {
    end();
  }

  @Override
  public void beforeTermChange() {
    end();
    store.onTermChange(region);
  }

  /** Ends the current period, if there is one. */
  void end() {
    quietTicks.lazySet(0);
    IdleRegions.Period last = period;
    if (last != null) {
      last.end();
    }
  }

  boolean hasPeriod() {
    IdleRegions.Period last = period;
    return last != null && last.lasts();
  }

  /** Called every tick while the replica has watchers or a period. */
  void tick() {
    if (hasPeriod()) {
      if (!hub.isWatched()) {
        end();
      }
    } else if (quietTicks.incrementAndGet() >= QUIET_TICKS) {
      quietTicks.set(0);
      if (hub.awaitsIdlePeriod() && raft.leadership().leading()) {
        context.post(this::begin);
      }
    }
  }

  /** Runs on the mailbox. */
  private void begin() {
    if (hasPeriod()) {
      return;
    }
    // The period exists before the checks: what they miss calls the listener later, and ends it.
    IdleRegions.Period fresh = store.newPeriod(region, hub::onIdle);
    period = fresh;
    Optional<SettledLeader> leader = raft.settled();
    // Read after the log, so that all its entries have taken effect.
    RegionStore.EpochState now = context.store().epochState();
    if (leader.isPresent()
        && leader.get().term() == context.term()
        && inFlight.lowestRevision() == Long.MAX_VALUE
        && now.locks().lowestCommit() == Long.MAX_VALUE
        && !now.frozen()) {
      store.seekSupport(fresh, raft.self(), leader.get());
    } else {
      fresh.end();
    }
  }
}

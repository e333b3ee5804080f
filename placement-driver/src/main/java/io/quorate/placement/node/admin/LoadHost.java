package io.quorate.placement.node.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.placement.load.CommitTimes;
import io.quorate.placement.load.LoadLimits;
import io.quorate.placement.load.LoadRecorder;
import io.quorate.placement.registry.HeartbeatTracker;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Records the load of all regions while this member leads. Thread-safe. */
public final class LoadHost {
  private final RegistryHost registry;
  private final LongSupplier nanoTime;
  private final long sliceNanos;
  private final LoadRecorder recorder;
  private final CommitTimes commits = new CommitTimes();

  @GuardedBy("this")
  private long startedNanos;

  @GuardedBy("this")
  private boolean started;

  /** @param nanoTime monotonic */
  public LoadHost(RegistryHost registry, LoadLimits limits, LongSupplier nanoTime) {
    this.registry = registry;
    this.nanoTime = nanoTime;
    this.sliceNanos = limits.slice().toNanos();
    this.recorder = new LoadRecorder(limits);
  }

  /** Ends a slice when it is due. */
  public synchronized void tick() {
    long now = nanoTime.getAsLong();
    if (started && now - startedNanos < sliceNanos) {
      return;
    }
    Optional<List<RegionInfo>> regions = registry.read(HeartbeatTracker::regions);
    Optional<List<StoreStatus>> stores = registry.stores();
    if (regions.isEmpty() || stores.isEmpty()) {
      started = false;
      return;
    }
    double commitMillis = commits.next(stores.get());
    // A slice that lasted much longer is a time in which another member led.
    if (started && now - startedNanos < 2 * sliceNanos) {
      List<Long> members = stores.get().stream()
          .filter(store -> store.getStore().getState() != StoreState.RETIRED)
          .map(store -> store.getStore().getStoreId())
          .toList();
      recorder.add(startedNanos, now, regions.get(), commitMillis, members);
    }
    startedNanos = now;
    started = true;
  }

  synchronized ShowLoadResponse show(ShowLoadRequest request) {
    return recorder.show(request, nanoTime.getAsLong()).build();
  }
}

package io.quorate.store.placement;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.gateway.EtcdGateway;
import io.quorate.model.DeletionQuota;
import io.quorate.model.StoreId;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.raft.storage.CompactionSpace;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.MemtableFlush;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.SpaceGate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which regions must refuse writes, by the free disk space of this store and PD's list of
 * full stores. Owned by {@code StoreNode} and closed before the engine. Thread-safe.
 */
public final class StoreSpace implements AutoCloseable {
  private final DiskSpaceLoop disk;
  private final SpaceGate gate = new SpaceGate();
  private volatile @Nullable StoreEngine engine;

  public StoreSpace(DiskSpaceLoop disk) {
    this.disk = disk;
    gate.setSelf(disk.isFull());
    gate.setAvailable(() -> disk.space().available());
    gate.deletions().setSelf(() -> DeletionQuota.of(disk.space().available(), disk.reserve()));
  }

  /** Returns the gate that the engine checks before it accepts a write. */
  public SpaceGate gate() {
    return gate;
  }

  /**
   * Applies changes of the free space to the regions from now on.
   *
   * @param onChange informs PD; must not block
   */
  public void follow(StoreEngine open, Runnable onChange) {
    engine = open;
    open.raft().limitLogs(disk);
    disk.reserveForCompaction(() -> CompactionSpace.of(open.database()));
    disk.onChange(full -> {
      gate.setSelf(full);
      if (full) {
        MemtableFlush.begin(open.database());
      }
      onChange.run();
    });
  }

  /** Takes PD's report on the free disk space of all stores. */
  public void onHeartbeat(HeartbeatResponse response) {
    gate.setStores(response.getFullStoresList().stream().map(StoreId::new).toList());
    gate.deletions().setStores(response.getDeletionRoomMap());
  }

  boolean isFull() {
    return disk.isFull();
  }

  public DiskSpace space() {
    return disk.space();
  }

  public long reserve() {
    return disk.reserve();
  }

  /** Returns the number of regions led here that refuse writes. */
  long refusing() {
    StoreEngine open = engine;
    return open == null
        ? 0
        : open.led().stream()
            .filter(region -> gate.raisesAlarm(region.descriptor()))
            .count();
  }

  /** Returns the alarm for etcd's health page; empty if writes are accepted. */
  public String alarm() {
    return isFull() || refusing() > 0 ? EtcdGateway.NO_SPACE_ALARM : "";
  }

  public void bind(MeterRegistry registry) {
    Gauge.builder("quorate.store.disk.available", this, store -> store.space().available())
        .baseUnit("bytes")
        .description("free space on the disk of the data directory")
        .register(registry);
    Gauge.builder("quorate.store.disk.reserve", this, StoreSpace::reserve)
        .baseUnit("bytes")
        .description("free space below which writes are rejected")
        .register(registry);
    Gauge.builder("quorate.store.disk.full", this, store -> store.isFull() ? 1 : 0)
        .description("1 if this store is out of disk space")
        .register(registry);
    Gauge.builder("quorate.store.regions.readonly", this, StoreSpace::refusing)
        .description(
            "regions led by this store that reject writes because a store is out of disk space")
        .register(registry);
  }

  @Override
  public void close() {
    disk.removeListener();
  }
}

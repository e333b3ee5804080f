package io.quorate.region.serve;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.history.GcReplica;
import io.quorate.region.storage.GcPass;
import io.quorate.region.storage.HeadIndexer;
import io.quorate.region.storage.RegionCounters;
import io.quorate.region.storage.RegionStore;
import java.util.Optional;

/** A replica in service, as seen by garbage collection. Thread-safe. */
record HostedHistory(RegionHost host, RegionStore store, SpaceGate space) implements GcReplica {

  @Override
  public RegionDescriptor descriptor() {
    return store.descriptor();
  }

  @Override
  public boolean leading() {
    return host.leading();
  }

  @Override
  public long gcSafePoint() {
    return store.gcSafePoint();
  }

  @Override
  public long lastRevision() {
    return Math.min(store.lastRevision(), store.locks().lowestCommit() - 1);
  }

  @Override
  public long dataMark() {
    return store.readMark();
  }

  @Override
  public long approximateVersions() {
    return store.counters().map(RegionCounters::versions).orElse(Long.MAX_VALUE);
  }

  @Override
  public void advanceGcSafePoint(long to) {
    host.advanceGcSafePoint(to);
  }

  @Override
  public Optional<GcPass> clean() {
    return store.cleanBehindParts(System.nanoTime());
  }

  @Override
  public boolean waitsForParts() {
    return store.waitsForParts();
  }

  @Override
  public Optional<HeadIndexer> indexHeads() {
    return store.indexHeads();
  }

  @Override
  public long writtenVersions() {
    return host.stats().writtenKeys();
  }

  @Override
  public long approximateBytes() {
    return store.approximateBytes();
  }

  @Override
  public boolean lacksSpace() {
    return space.isSelfFull();
  }
}

package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.RegionView;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.transaction.LockView;

/** View of the applied state at a revision. Thread-safe. */
record RevisionView(
    RegionStore.State state,
    VersionSource versions,
    long revision,
    long compacted,
    LeaseView leases,
    long resultBudget,
    long resultLimit)
    implements RegionView {
  @Override
  public RegionDescriptor descriptor() {
    return state.descriptor();
  }

  @Override
  public long gcSafePoint() {
    return Math.max(state.gcSafePoint(), compacted);
  }

  /** Nothing is written through this view, so it needs no list of tombstones. */
  @Override
  public long writeBudget() {
    return 0;
  }

  @Override
  public LockView locks() {
    return state.locks();
  }

  @Override
  public long lastRevision() {
    return state.position().lastRevision();
  }

  @Override
  public Version newest(Bytes key) {
    return versions.at(key, revision);
  }

  @Override
  public Version at(Bytes key, long asOf) {
    return versions.at(key, Math.min(asOf, revision));
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long asOf, boolean values) {
    return versions.keyCursor(range, Math.min(asOf, revision), values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long asOf, boolean values) {
    return versions.scanReverse(range, Math.min(asOf, revision), values);
  }
}

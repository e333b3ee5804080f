package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.NoLeases;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.Version;

/**
 * The state that an already applied write saw: the region right before the write's revision. The
 * lease registrations of that time are unknown. All leases count as registered, since those that
 * the write named were.
 *
 * @param now current state
 * @param revision revision of the write
 */
record HistoricalRegionView(RegionView now, long revision) implements RegionView {
  private static final LeaseView ADMITTING = new NoLeases() {
    @Override
    public boolean admits(long lease, Bytes key) {
      return true;
    }
  };

  @Override
  public RegionDescriptor descriptor() {
    return now.descriptor();
  }

  @Override
  public long gcSafePoint() {
    return now.gcSafePoint();
  }

  @Override
  public long lastRevision() {
    return revision - 1;
  }

  /** Nothing is written through this view. */
  @Override
  public long writeBudget() {
    return 0;
  }

  @Override
  public long resultBudget() {
    return now.resultBudget();
  }

  @Override
  public long resultLimit() {
    return now.resultLimit();
  }

  @Override
  public int ruleVersion() {
    return now.ruleVersion();
  }

  @Override
  public LeaseView leases() {
    return ADMITTING;
  }

  @Override
  public Version newest(Bytes key) {
    return now.at(key, revision - 1);
  }

  @Override
  public Version at(Bytes key, long asOf) {
    return now.at(key, Math.min(asOf, revision - 1));
  }

  @Override
  public KeyCursor keyCursor(KeyRange range, long asOf, boolean values) {
    return now.keyCursor(range, Math.min(asOf, revision - 1), values);
  }

  @Override
  public KeyCursor scanReverse(KeyRange range, long asOf, boolean values) {
    return now.scanReverse(range, Math.min(asOf, revision - 1), values);
  }
}

package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.lease.LeaseView;
import io.quorate.region.lease.Registration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The lease records of one region on disk. Thread-safe. */
public record StoredLeases(StoreDatabase database, RegionDescriptor region) implements LeaseView {
  @Override
  public @Nullable LeaseRecord owned(long lease) {
    byte[] record =
        database.read(StoreDatabase.LEASE, LeaseColumnFamily.ownedLease(region.range(), lease));
    return record == null ? null : LeaseRecord.decode(record);
  }

  @Override
  public @Nullable Registration registration(long lease) {
    return LeaseColumnFamily.registration(database, region.id(), lease);
  }

  @Override
  public List<Bytes> keys(long lease, KeyRange range, int limit) {
    return LeaseColumnFamily.keys(database, lease, range, limit);
  }

  @Override
  public void visitKeys(long lease, KeyRange range, Predicate<Bytes> visitor) {
    LeaseColumnFamily.visitKeys(database, lease, range, visitor::test);
  }

  @Override
  public Optional<KeyExpiry> expiry(Bytes key) {
    return Optional.ofNullable(database.read(StoreDatabase.LEASE, LeaseColumnFamily.expiry(key)))
        .map(record -> KeyExpiry.decode(key, record));
  }

  @Override
  public long term() {
    return 0;
  }
}

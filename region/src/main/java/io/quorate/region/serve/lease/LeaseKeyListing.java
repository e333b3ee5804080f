package io.quorate.region.serve.lease;

import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.LeaseKeysRequest;
import io.quorate.proto.LeaseKeysResponse;
import io.quorate.proto.Response;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Refusal;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import io.quorate.region.wire.Responses;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lists the keys of a lease in one region. Locks have the same effect as on a get of these keys.
 * Stateless.
 */
final class LeaseKeyListing {
  /** Size of the keys after which a page ends. */
  private static final int PAGE_BYTES = 256 << 10;

  private LeaseKeyListing() {}

  /**
   * Returns a page of keys, or a refusal with the locks of transactions that may already have
   * changed it.
   *
   * @param past transactions whose locks do not block the read
   */
  static Response.Builder read(
      RegionStore store, LeaseKeysRequest request, int limit, List<TxnId> past) {
    long lease = request.getId();
    KeyRange range = Wire.range(request.getRange());
    // Before the data: when a lock is released, the writes of its transaction are already visible.
    List<WriteLock> locks = store.locks().holdingBack(range, Long.MAX_VALUE, Integer.MAX_VALUE);
    List<Lock> undecided = locks.stream()
        .filter(
            lock -> !lock.isCommittedDeletion() && !lock.isShared() && !past.contains(lock.txn()))
        .filter(lock -> lock.intent().lease() == lease
            || !store.leases().keys(lease, lock.range(), 1).isEmpty())
        .limit(LockConflicts.MAX_NAMED)
        .map(Lock.class::cast)
        .toList();
    if (!undecided.isEmpty()) {
      return Responses.of(Refusal.locked(undecided));
    }
    List<KeyRange> deleted = locks.stream()
        .filter(WriteLock::isCommittedDeletion)
        .map(WriteLock::range)
        .toList();
    LeaseKeysResponse.Builder page = LeaseKeysResponse.newBuilder();
    AtomicInteger keys = new AtomicInteger();
    AtomicInteger bytes = new AtomicInteger();
    store.leases().visitKeys(lease, range, key -> {
      if (keys.getAndIncrement() == limit || bytes.getAndAdd(key.length()) >= PAGE_BYTES) {
        page.setNext(key.toByteString());
        return false;
      }

      if (deleted.stream().noneMatch(gone -> gone.contains(key))
          && store.head(key).lease() == lease) {
        page.addKeys(key.toByteString());
      }
      return true;
    });
    return Response.newBuilder().setLeaseKeys(page);
  }
}

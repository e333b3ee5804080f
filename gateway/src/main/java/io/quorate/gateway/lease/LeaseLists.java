package io.quorate.gateway.lease;

import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeasePages;
import io.quorate.client.lease.ListedLease;
import io.quorate.gateway.call.CallMemory;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Reservation;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Appends the list of all leases, or of the keys of one, to a response. Reserves the memory of each
 * page before it is read. Thread-safe.
 */
final class LeaseLists {
  private static final long PAGE_BYTES = 1 << 20;

  /** Heap of a lease while the list is sorted. */
  private static final long SORTED_BYTES = 48;

  /** Upper bound for the encoding of a lease id, and for that of a key without its bytes. */
  private static final long FIELD_BYTES = 16;

  private static final Duration MEMORY_WAIT = Duration.ofMinutes(1);

  private final RequestMemory memory;

  LeaseLists(RequestMemory memory) {
    this.memory = memory;
  }

  CompletableFuture<Void> appendKeys(LeasePages<Bytes> pages, LargeMessage response) {
    return readWhile(pages, response, page -> {
          for (List<Bytes> part : Batcher.divide(
              page,
              Integer.MAX_VALUE,
              LargeMessage.PART_BYTES,
              key -> FIELD_BYTES + key.length())) {
            response.add(LeaseTimeToLiveResponse.newBuilder()
                .addAllKeys(part.stream().map(Bytes::toByteString).toList())
                .build());
          }
          response.requireOneMessage();
          return true;
        })
        .thenAccept(complete -> {});
  }

  /** As in etcd, the lease that expires next is the first. */
  CompletableFuture<Void> appendLeases(LeaseClient leases, LargeMessage response) {
    Reservation sorted = new Reservation(memory.pool(Part.RANGES));
    return appendLeases(leases, response, sorted).whenComplete((done, failure) -> sorted.close());
  }

  /** A list that finds no memory is dropped, and read again when twice as much is reserved. */
  private CompletableFuture<Void> appendLeases(
      LeaseClient leases, LargeMessage response, Reservation sorted) {
    List<ListedLease> all = new ArrayList<>();
    return readWhile(LeasePages.ofAll(leases), response, page -> {
          all.addAll(page);
          return sorted.tryHold(all.size() * SORTED_BYTES);
        })
        .thenComposeAsync(
            complete -> {
              if (complete) {
                appendSorted(all, response);
                return CompletableFuture.allOf();
              }
              long needed = all.size() * SORTED_BYTES;
              all.clear();
              return sorted
                  .await(Math.max(needed, Math.min(2 * needed, sorted.largest())), MEMORY_WAIT)
                  .thenComposeAsync(
                      held -> appendLeases(leases, response, sorted), response.executor());
            },
            response.executor());
  }

  private static void appendSorted(List<ListedLease> all, LargeMessage response) {
    all.sort(ListedLease.BY_EXPIRY);
    for (List<ListedLease> part :
        Batcher.divide(all, Integer.MAX_VALUE, LargeMessage.PART_BYTES, lease -> FIELD_BYTES)) {
      LeaseLeasesResponse.Builder ids = LeaseLeasesResponse.newBuilder();
      part.forEach(lease -> ids.addLeasesBuilder().setID(lease.id()));
      response.add(ids.build());
    }
  }

  /** Returns whether the action has accepted all pages. It runs on the response's executor. */
  private <T> CompletableFuture<Boolean> readWhile(
      LeasePages<T> pages, LargeMessage response, Predicate<List<T>> action) {
    if (!pages.hasNext()) {
      return CompletableFuture.completedFuture(true);
    }
    Reservation page = new Reservation(memory.pool(Part.RESPONSES));
    return page.await(PAGE_BYTES, MEMORY_WAIT)
        .thenComposeAsync(
            held -> response.isClosed()
                ? CompletableFuture.<List<T>>failedFuture(CallMemory.ENDED.asRuntimeException())
                : pages.next(),
            response.executor())
        .thenApplyAsync(action::test, response.executor())
        .whenComplete((accepted, failure) -> page.close())
        .thenCompose(accepted -> accepted
            ? readWhile(pages, response, action)
            : CompletableFuture.completedFuture(false));
  }
}

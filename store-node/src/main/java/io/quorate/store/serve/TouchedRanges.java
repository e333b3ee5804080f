package io.quorate.store.serve;

import com.google.protobuf.ByteString;
import io.quorate.memory.MemoryPool;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Envelope;
import io.quorate.proto.KeyRange;
import io.quorate.proto.KeyValue;
import io.quorate.proto.Operation;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.SortOrder;
import io.quorate.proto.SortTarget;
import io.quorate.proto.TxnRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the ranges of a transaction or deletion page by page, and refuses the request before it writes if they are too
 * large for one response or one log entry. Its client can then divide it. The keys may change afterwards, so no memory bound
 * depends on this. Created for one request. Its steps run one after the other, on any thread.
 */
final class TouchedRanges {
  private static final long PAGE_BYTES = 512 << 10;

  /** Estimated bytes of the objects around a key that is read, or around a deleted key with its tombstone. */
  private static final long KEY_BYTES = 256;

  /** Length of a deleted key that {@link #KEY_BYTES} includes. */
  private static final long SHORT_KEY_BYTES = 128;

  /** A deleted key is in its mutation, its tombstone and its entry of the change index. */
  private static final long KEY_COPIES = 3;

  private static final int SAMPLE_KEYS = 256;

  private final RegionDispatch regions;
  private final Envelope from;
  private final Request request;
  private final MemoryPool memory;
  private final Deque<RangeRequest> left = new ArrayDeque<>();
  private long measured;

  /**
   * Collects the ranges of a request.
   *
   * @param memory the ranges may be as large as its limit
   */
  TouchedRanges(RegionDispatch regions, Envelope from, Request request, MemoryPool memory) {
    this.regions = regions;
    this.from = from;
    this.request = request;
    this.memory = memory;
    if (request.hasDeleteRange()) {
      add(request.getDeleteRange());
    } else if (request.hasTxn()) {
      add(request.getTxn());
    }
  }

  /** Adds the ranges of both branches, since it is not known which one will run. */
  private void add(TxnRequest txn) {
    for (List<Operation> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (Operation operation : branch) {
        switch (operation.getKindCase()) {
          case RANGE -> add(operation.getRange());
          case DELETE_RANGE -> add(operation.getDeleteRange());
          case TXN -> add(operation.getTxn());
          case PUT, UPDATE, KIND_NOT_SET -> {
            // Included in the size of the request itself.
          }
        }
      }
    }
  }

  private void add(DeleteRangeRequest delete) {
    RangeRequest.Builder keys = RangeRequest.newBuilder().setRange(delete.getRange());
    if (delete.getPrevious()) {
      add(keys.build());
    } else if (!Wire.range(delete.getRange()).isSingle()) {
      // The only read that counts the keys. Its first keys stand for the length of all.
      left.add(
          keys.setKeysOnly(true).setLimit(SAMPLE_KEYS).setSerializable(true).build());
    }
  }

  private void add(RangeRequest range) {
    if (Wire.range(range.getRange()).isSingle()) {
      return;
    }
    boolean sorted = range.getSortTarget() != SortTarget.SORT_KEY
        || range.getSortOrder() == SortOrder.SORT_DESCEND;
    RangeRequest.Builder page =
        range.toBuilder().setPageBytes(PAGE_BYTES).setSkipCount(true).setSerializable(true);
    if (sorted) {
      // Key order allows pages. The limit is removed, since with another order any key can be among
      // the first ones.
      page.clearSortTarget().clearSortOrder().clearLimit();
    }
    left.add(page.build());
  }

  /**
   * Reads all ranges.
   *
   * @param fits runs if the request may start
   * @param failed receives the response to the request otherwise
   */
  void check(Runnable fits, Consumer<Response> failed) {
    RangeRequest next = left.poll();
    if (next == null) {
      fits.run();
      return;
    }
    Request read = request.toBuilder()
        .clearSequence()
        .clearNewestKnown()
        .clearRepeated()
        .setRange(next)
        .build();
    regions.handle(from, read, response -> {
      if (response.hasRefusal() && next.getRevision() > 0) {
        // This replica may not know the revision yet, or the branch may not run. The newest keys
        // are the estimate.
        left.push(next.toBuilder().clearRevision().build());
        check(fits, failed);
        return;
      }
      if (!response.hasRange()) {
        failed.accept(failure(response));
        return;
      }
      if (exceedsMaxKeys(response.getRange())) {
        failed.accept(tooLarge("quorate: the range has more keys than the request's max_keys"));
        return;
      }
      measured += bytes(response, next);
      if (measured <= memory.limit()) {
        rest(response, next);
        check(fits, failed);
      } else {
        memory.refused();
        failed.accept(
            failure(tooLarge("quorate: the request reads or deletes more than the " + memory.limit()
                + " bytes of keys that fit into this store's memory (a share of --request-memory);"
                + " divide the range")));
      }
    });
  }

  private Response tooLarge(String message) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRefusal(Refusal.newBuilder()
            .setCode(RefusalCode.INVALID_ARGUMENT)
            .setTooLarge(true)
            .setMessage(message))
        .build();
  }

  /** Returns whether the sender of a deletion would rather lock a range of this size. Its only read is the count. */
  private boolean exceedsMaxKeys(RangeResponse counted) {
    DeleteRangeRequest delete = request.getDeleteRange();
    return delete.getMaxKeys() > 0
        && !delete.getPrevious()
        && !request.getRepeated()
        && counted.getCount() > delete.getMaxKeys();
  }

  /** Returns the response to a request that must not run. A refusal says nothing about an earlier attempt. */
  private Response failure(Response read) {
    return read.hasRefusal() && request.getRepeated()
        ? read.toBuilder()
            .setRegionError(Wire.error(new RegionError.Indeterminate(
                "the retry was rejected, the outcome of the first attempt is unknown: "
                    + read.getRefusal().getMessage())))
            .build()
        : read;
  }

  /** Returns the size of a page. */
  private static long bytes(Response response, RangeRequest range) {
    RangeResponse found = response.getRange();
    if (!range.getSkipCount()) {
      double length = found.getKvsList().stream()
          .mapToInt(kv -> kv.getKey().size())
          .average()
          .orElse(0);
      return found.getCount()
          * (KEY_BYTES + KEY_COPIES * Math.max(0, (long) length - SHORT_KEY_BYTES));
    }
    return range.getCountOnly()
        ? found.getCount() * KEY_BYTES
        : found.getSerializedSize() + found.getKvsCount() * KEY_BYTES;
  }

  private void rest(Response response, RangeRequest range) {
    RangeResponse page = response.getRange();
    long limit = range.getLimit();
    if (!range.getSkipCount()
        || !page.getMore()
        || page.getKvsCount() == 0
        || (limit > 0 && page.getKvsCount() >= limit)) {
      return;
    }
    KeyValue last = page.getKvs(page.getKvsCount() - 1);
    ByteString next = last.getKey().concat(ByteString.copyFrom(new byte[1]));
    left.push(range.toBuilder()
        .setRange(KeyRange.newBuilder(range.getRange()).setStart(next))
        .setLimit(limit == 0 ? 0 : limit - page.getKvsCount())
        .build());
  }
}

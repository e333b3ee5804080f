package io.quorate.client.call;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.ReadMemory;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.wire.Messages;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * Reads one range over all its regions at one revision. Created for one request. Parts are read in
 * parallel; all other steps run one after the other on I/O threads.
 */
/*
 * For one region, the region itself chooses the revision, unless a follower in this process can confirm the read. For several regions, the revision is requested from PD after
 * the request arrived, and every part is read at it. In key order with a limit, regions are read one after the other
 * until the limit is reached; without a count, a later region is read only to learn whether there are further keys. If the keys are counted, every region must be read anyway: then a few keys of the next regions are
 * read beside the first one. Otherwise all regions
 * are read at the same time, and the result is sorted and truncated here. If a region was split or merged meanwhile,
 * the scan starts again. A revision from PD is newer than everything that was compacted before the request. So a later
 * compaction does not matter while the versions still exist. If GC has removed some, the scan starts again at a newer
 * revision.
 */
public final class RangeScan {
  private static final long COUNTED_PAGE_BYTES = 512 << 10;

  /** Limits of what is read ahead, and is wasted if the first region fills the page. */
  private static final int AHEAD_REGIONS = 3;

  private static final int AHEAD_KEYS = 16;
  private static final long AHEAD_BYTES = 16 << 10;

  private final RegionClient regions;
  private final OracleClient oracle;
  private final KeyRange range;
  private final RangeOptions options;
  private final long deadlineNanos;
  private final int parallelism;
  private final boolean respectsLocks;
  private final RequestContext context;

  /** Greatest compacted revision that a region has named. */
  private final AtomicLong compacted = new AtomicLong();

  /**
   * Creates a scan.
   *
   * @param respectsLocks whether to resolve or wait for locks; otherwise the read fails on them
   * @param context receives the size of each part
   */
  public RangeScan(
      RegionClient regions,
      OracleClient oracle,
      KeyRange range,
      RangeOptions options,
      long deadlineNanos,
      int parallelism,
      boolean respectsLocks,
      RequestContext context) {
    this.regions = regions;
    this.oracle = oracle;
    this.range = range;
    this.options = options;
    this.deadlineNanos = deadlineNanos;
    this.parallelism = parallelism;
    this.respectsLocks = respectsLocks;
    this.context = context;
  }

  /**
   * Runs the scan. The future fails with {@link QuorateException}, possibly wrapped in a
   * {@code CompletionException}.
   */
  public CompletableFuture<RangeResult> run() {
    return plan().thenCompose(this::read).exceptionallyCompose(failure -> {
      if (CallResults.unwrap(failure) instanceof RefusedException refused
          && mayBePlannedAgain(refused)) {
        compacted.accumulateAndGet(refused.compacted(), Math::max);
        return run();
      }
      return CompletableFuture.failedFuture(failure);
    });
  }

  /** Returns the pieces of the range; only the first one if the others may not be needed. */
  private CompletableFuture<List<Piece>> plan() {
    boolean revisionOfAllRegions = options.stale() && options.revision() == 0;
    return isLimitedInKeyOrder() && !options.count() && !revisionOfAllRegions && !range.isEmpty()
        ? regions.planFirst(range, options.order(), deadlineNanos).thenApply(List::of)
        : regions.plan(range, deadlineNanos);
  }

  private boolean isLimitedInKeyOrder() {
    return options.limit() > 0 && options.target() == SortTarget.KEY && !options.countOnly();
  }

  private boolean mayBePlannedAgain(RefusedException refused) {
    return (refused.code() == RefusalCode.SPANS_REGIONS
            || (refused.code() == RefusalCode.COMPACTED && options.revision() == 0))
        && deadlineNanos - System.nanoTime() > 0;
  }

  private CompletableFuture<RangeResult> read(List<Piece> pieces) {
    if (pieces.size() == 1 && pieces.get(0).range().equals(range)) {
      Piece only = pieces.get(0);
      Route route = only.route();
      return options.revision() == 0
              && !options.stale()
              && route != null
              && regions.witnesses().shortenReadOf(route)
          ? revision(pieces, options)
              .thenCompose(
                  revision -> fetch(only.range(), options.at(revision).withBelowCompacted()))
          : fetch(only.range(), options);
    }
    // To merge parts by value, the values are needed.
    boolean dropValues = options.keysOnly() && options.target() == SortTarget.VALUE;
    RangeOptions how = dropValues ? options.withValues() : options;
    CompletableFuture<RangeResult> result = how.revision() > 0
        ? readAt(pieces, how)
        : revision(pieces, how)
            .thenCompose(revision -> readAt(pieces, how.at(revision).withBelowCompacted()));
    return dropValues ? result.thenApply(RangeMerge::withoutValues) : result;
  }

  /**
   * Returns the revision for all parts: PD's newest one, or for stale reads the lowest one that the
   * replicas can serve. The replica of a quiet region may be behind a compaction for seconds. The
   * compacted revision is taken then, and that region is read at its leader.
   */
  private CompletableFuture<Long> revision(List<Piece> pieces, RangeOptions how) {
    // An empty range has no region whose replica could return a revision.
    if (!how.stale() || pieces.isEmpty()) {
      return regions.bounded(oracle.current(), deadlineNanos).thenApply(state -> state.revision());
    }
    RangeOptions probe =
        RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount().withStale();
    return each(pieces.size(), i -> page(pieces.get(i).range(), probe))
        .thenApply(parts -> Math.max(
            compacted.get(),
            parts.stream().mapToLong(RangeResult::revision).min().orElseThrow()));
  }

  private CompletableFuture<RangeResult> readAt(List<Piece> pieces, RangeOptions at) {
    if (isLimitedInKeyOrder() && !at.count()) {
      return readUpToLimit(range, at, new ArrayList<>());
    }
    if (isLimitedInKeyOrder()) {
      List<Piece> remaining = new ArrayList<>(pieces);
      if (at.order() == SortOrder.DESCENDING) {
        Collections.reverse(remaining);
      }
      return new Pass(remaining, at).from(0, at.limit());
    }
    return each(pieces.size(), i -> fetch(pieces.get(i).range(), at))
        .thenApply(parts -> RangeMerge.merge(at.revision(), parts, at));
  }

  /** Reads one region after the other until the limit is reached and a further key is known. */
  private CompletableFuture<RangeResult> readUpToLimit(
      KeyRange rest, RangeOptions at, List<KeyValue> found) {
    if (rest.isEmpty()) {
      return CompletableFuture.completedFuture(new RangeResult(at.revision(), found, false, 0));
    }
    long left = at.limit() - found.size();
    RangeOptions how = left > 0 ? at.withLimit(left) : at.withLimit(1).withKeysOnly();
    return regions
        .planFirst(rest, at.order(), deadlineNanos)
        .thenCompose(piece -> fetch(piece.range(), how).thenCompose(part -> {
          if (left > 0) {
            found.addAll(part.kvs());
          }
          return part.more() || part.kvs().size() > left
              ? CompletableFuture.completedFuture(new RangeResult(at.revision(), found, true, 0))
              : readUpToLimit(ScanRanges.after(rest, piece.range(), at.order()), at, found);
        }));
  }

  /** Reads one region after the other until the limit is reached, and counts the keys of all. */
  private final class Pass {
    private final List<Piece> pieces;
    private final RangeOptions at;
    private final List<RangeResult> parts = new ArrayList<>();

    /** The first keys and the counts of some regions, by their positions. */
    private final Map<Integer, CompletableFuture<RangeResult>> ahead = new HashMap<>();

    Pass(List<Piece> pieces, RangeOptions at) {
      this.pieces = pieces;
      this.at = at;
      // An older store would refuse a descending read ahead that exceeds its page.
      int regionsAhead = at.inKeyOrder() ? Math.min(AHEAD_REGIONS, parallelism - 1) : 0;
      for (int i = 1; i <= regionsAhead && i < pieces.size(); i++) {
        KeyRange part = pieces.get(i).range();
        ahead.put(
            i,
            send(
                part,
                Messages.range(part, at.withLimit(Math.min(at.limit(), AHEAD_KEYS)))
                    .setPageBytes(AHEAD_BYTES)));
      }
    }

    CompletableFuture<RangeResult> from(int position, long left) {
      if (position == pieces.size()) {
        return CompletableFuture.completedFuture(joined(parts, at));
      }
      if (left == 0) {
        return each(pieces.size() - position, i -> probe(position + i)).thenApply(probes -> {
          probes.forEach(each -> parts.add(
              new RangeResult(each.revision(), List.of(), !each.kvs().isEmpty(), each.count())));
          return joined(parts, at);
        });
      }
      return read(position, left).thenCompose(part -> {
        parts.add(part);
        return from(position + 1, Math.max(0, left - part.kvs().size()));
      });
    }

    private CompletableFuture<RangeResult> probe(int position) {
      CompletableFuture<RangeResult> early = ahead.get(position);
      return early != null
          ? early
          : fetch(pieces.get(position).range(), at.withLimit(1).withKeysOnly());
    }

    /** Returns all keys of a region, or at least the given number. */
    private CompletableFuture<RangeResult> read(int position, long keys) {
      KeyRange part = pieces.get(position).range();
      CompletableFuture<RangeResult> early = ahead.get(position);
      return early == null
          ? fetch(part, at.withLimit(keys))
          : early.thenCompose(first -> !first.more() || first.kvs().size() >= keys
              ? CompletableFuture.completedFuture(context.memory().count(first))
              : fetch(part, at.withLimit(keys)));
    }
  }

  /** Merges the parts. They are in the order of the scan, and the merge needs key order. */
  private static RangeResult joined(List<RangeResult> parts, RangeOptions at) {
    List<RangeResult> inKeyOrder = new ArrayList<>(parts);
    if (at.order() == SortOrder.DESCENDING) {
      Collections.reverse(inKeyOrder);
    }
    return RangeMerge.merge(at.revision(), inKeyOrder, at);
  }

  /** Reads the part of one region, page by page if the store limits the response size. */
  private CompletableFuture<RangeResult> fetch(KeyRange part, RangeOptions how) {
    return page(part, how)
        .thenCompose(first -> isLimitedBySize(first, how)
            ? rest(part, how, first, new ArrayList<>(first.kvs()))
            : CompletableFuture.completedFuture(first));
  }

  private CompletableFuture<RangeResult> rest(
      KeyRange part, RangeOptions how, RangeResult first, List<KeyValue> read) {
    Bytes last = read.get(read.size() - 1).key();
    RangeOptions pinned = how.revision() > 0 ? how : how.at(first.revision()).withBelowCompacted();
    RangeOptions onward =
        pinned.withLimit(how.limit() == 0 ? 0 : how.limit() - read.size()).withoutCount();
    return page(ScanRanges.after(part, last, how.order()), onward).thenCompose(page -> {
      read.addAll(page.kvs());
      if (isLimitedBySize(page, onward)) {
        return rest(part, how, first, read);
      }
      return CompletableFuture.completedFuture(
          new RangeResult(first.revision(), read, page.more(), first.count()));
    });
  }

  private static boolean isLimitedBySize(RangeResult page, RangeOptions how) {
    return page.more()
        && how.target() == SortTarget.KEY
        && !page.kvs().isEmpty()
        && (how.limit() == 0 || page.kvs().size() < how.limit());
  }

  private CompletableFuture<RangeResult> page(KeyRange part, RangeOptions how) {
    RangeRequest.Builder request = Messages.page(part, how);
    if (!context.memory().equals(ReadMemory.UNLIMITED)) {
      // Many small keys need much more heap than their bytes. Small pages let the caller count them
      // in time.
      request.setPageBytes(COUNTED_PAGE_BYTES);
    }
    return send(part, request).handle((page, failure) -> {
      if (failure != null) {
        throw Futures.wrapped(failure);
      }
      return context.memory().count(page);
    });
  }

  private CompletableFuture<RangeResult> send(KeyRange part, RangeRequest.Builder request) {
    return regions.execute(
        new RegionOperation.RangePart(part, request.build(), respectsLocks),
        deadlineNanos,
        context.inlined());
  }

  /**
   * Runs n steps, a limited number at the same time. Returns the results in the order of the steps.
   */
  private CompletableFuture<List<RangeResult>> each(
      int n, IntFunction<CompletableFuture<RangeResult>> step) {
    RangeResult[] results = new RangeResult[n];
    CompletableFuture<List<RangeResult>> all = new CompletableFuture<>();
    if (n == 0) {
      all.complete(List.of());
      return all;
    }
    AtomicInteger next = new AtomicInteger();
    AtomicInteger left = new AtomicInteger(n);
    Runnable lane = new Runnable() {
      @Override
      public void run() {
        int i = next.getAndIncrement();
        if (i >= n || all.isDone()) {
          return;
        }
        Futures.onComplete(step.apply(i), (result, failure) -> {
          if (failure != null) {
            all.completeExceptionally(failure);
            return;
          }
          results[i] = result;
          if (left.decrementAndGet() == 0) {
            all.complete(List.of(results));
          } else {
            run();
          }
        });
      }
    };
    for (int i = 0; i < Math.min(n, parallelism); i++) {
      lane.run();
    }
    return all;
  }
}

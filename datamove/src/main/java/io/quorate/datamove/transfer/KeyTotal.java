package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.KvClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds the number of keys for the progress of a copy. A count reads every key, and would take the
 * time of a large copy. So PD's sizes replace it there. Stateless; never blocks.
 *
 * @hidden
 */
@Internal
public final class KeyTotal {
  private static final long COUNTED_MAX = 1_000_000;

  /**
   * The keys that PD knows.
   *
   * @param inside in the regions that lie within a range
   * @param touched in those that overlap it
   */
  record Estimate(long inside, long touched) {
    static final Estimate NONE = new Estimate(0, 0);

    Estimate with(KeyRange region, long keys, KeyRange range) {
      return new Estimate(inside + (range.contains(region) ? keys : 0), touched + keys);
    }

    CompletableFuture<OptionalLong> orCount(Supplier<CompletableFuture<Long>> count) {
      if (touched <= COUNTED_MAX) {
        return count.get().thenApply(OptionalLong::of);
      }
      return CompletableFuture.completedFuture(
          inside == 0 ? OptionalLong.empty() : OptionalLong.of(inside));
    }
  }

  private KeyTotal() {}

  /**
   * Returns the number of the client's keys in a range; empty if it is unknown.
   *
   * @param count counts them exactly
   */
  public static CompletableFuture<OptionalLong> of(
      KvClient client, KeyRange range, Supplier<CompletableFuture<Long>> count) {
    Bytes prefix = client.prefix();
    KeyRange stored = KeyRange.of(
        prefix.concat(range.start()),
        range.end().isEmpty() ? KeyRange.prefix(prefix).end() : prefix.concat(range.end()));
    return estimate(client, stored, stored, Estimate.NONE)
        .thenCompose(estimate -> estimate.orCount(count));
  }

  /** Returns the keys of two ranges; empty if those of either are unknown. */
  public static OptionalLong sum(OptionalLong first, OptionalLong second) {
    return first.isPresent() && second.isPresent()
        ? OptionalLong.of(first.getAsLong() + second.getAsLong())
        : OptionalLong.empty();
  }

  private static CompletableFuture<Estimate> estimate(
      KvClient client, KeyRange range, KeyRange rest, Estimate before) {
    return client.base().placement().lookup(rest, 0).thenCompose(listing -> {
      List<Located> regions = listing.regions();
      Estimate sum = before;
      Bytes end = Bytes.EMPTY;
      for (Located located : regions) {
        sum = sum.with(located.region().range(), located.approximateKeys(), range);
        end = located.region().range().end();
      }
      return listing.more() && KeyRange.compareEnds(end, range.end()) < 0
          ? estimate(client, range, KeyRange.of(end, range.end()), sum)
          : CompletableFuture.completedFuture(sum);
    });
  }
}

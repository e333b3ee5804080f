package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A keyspace at one revision. Holds no resources and needs no closing. It is readable until that
 * revision is compacted; after that, reads fail with {@code COMPACTED}. Thread-safe.
 */
@Api
public final class Snapshot {
  private final KvClient client;
  private final long revision;

  Snapshot(KvClient client, long revision) {
    this.client = client;
    this.revision = revision;
  }

  public long revision() {
    return revision;
  }

  /** Returns the version of the key at this revision. */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return client
        .range(KeyRange.single(key), RangeOptions.DEFAULT.at(revision).withoutCount())
        .thenApply(found -> found.kvs().stream().findFirst());
  }

  /** Returns the keys of a range at this revision, which replaces the revision in the options. */
  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return client.range(range, options.at(revision));
  }

  /** Returns the number of keys in a range at this revision. */
  public CompletableFuture<Long> count(KeyRange range) {
    return range(range, RangeOptions.DEFAULT.withCountOnly()).thenApply(RangeResult::count);
  }

  /** Reads a range at this revision page by page. */
  public PageReader pages(KeyRange range, RangeOptions options) {
    return client.pages(range, options.at(revision));
  }

  /**
   * Divides a range into adjacent parts that have about equally many keys at this revision. It
   * reads only counts and a few keys for each part.
   *
   * @param parts from 1 to 1,000; the result has fewer only if the range has fewer keys
   */
  public CompletableFuture<List<KeyRange>> split(KeyRange range, int parts) {
    return RangeSplitter.split(this, range, parts);
  }
}

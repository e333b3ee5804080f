package io.quorate.gateway.kv;

import com.google.protobuf.Message;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortTarget;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.CallMemory;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.Throttle;
import io.quorate.memory.MemoryPool;
import io.quorate.model.Batcher;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads ranges that are too large to be read at once into a {@link LargeMessage}. All ranges
 * together read one page at a time, so they need only a limited share of memory and processor time.
 * Owned by a gateway. Thread-safe.
 */
final class LargeRange {
  /** Maximum time for which a page waits for those of other ranges. */
  private static final Duration PERMIT_WAIT = Duration.ofMinutes(1);

  private final QuorateClient client;
  private final ResponseHeaders headers;
  private final Throttle throttle = new Throttle();
  private final MemoryPool permits = new MemoryPool("turns of large ranges", 1, PERMIT_WAIT);

  LargeRange(QuorateClient client, ResponseHeaders headers) {
    this.client = client;
    this.headers = headers;
  }

  /** Builds the response to etcd's Range. The read ends when the message is closed. */
  CompletableFuture<Void> read(KeyRange keys, RangeOptions options, LargeMessage response) {
    return client
        .placement()
        .oracle()
        .current()
        .thenComposeAsync(
            now -> {
              response.add(RangeResponse.newBuilder()
                  .setHeader(headers.at(now.revision()))
                  .build());
              RangeOptions pinned = pinned(options, now.revision());
              headers.returned().changed(keys, pinned.revision());
              return append(keys, pinned, response, KvResponses::keys).thenCompose(found -> {
                boolean all = !found.more() && options.filter().equals(RevisionFilter.NONE);
                return (all
                        ? CompletableFuture.completedFuture(found.keys())
                        : count(keys, pinned.revision()))
                    .thenAcceptAsync(
                        count -> response.add(RangeResponse.newBuilder()
                            .setMore(found.more())
                            .setCount(count)
                            .build()),
                        response.executor());
              });
            },
            response.executor());
  }

  /** Returns options that read at a fixed revision: their own, or else the given one. */
  static RangeOptions pinned(RangeOptions options, long revision) {
    // A revision that was chosen here may be compacted meanwhile. It stays readable until GC
    // removes its versions.
    return (options.revision() == 0 ? options.at(revision).withBelowCompacted() : options)
        .withoutStale();
  }

  private CompletableFuture<Long> count(KeyRange keys, long revision) {
    return client
        .range(keys, RangeOptions.DEFAULT.at(revision).withBelowCompacted().withCountOnly())
        .thenApply(RangeResult::count);
  }

  /**
   * Result of a read.
   *
   * @param keys number of appended keys
   * @param more whether the limit has left out keys
   */
  record Appended(long keys, boolean more) {}

  /**
   * Appends the keys of a range to a message.
   *
   * @param options with a revision
   * @param fields returns a message that has only the given keys
   */
  CompletableFuture<Appended> append(
      KeyRange keys,
      RangeOptions options,
      LargeMessage response,
      Function<List<KeyValue>, Message> fields) {
    long limit =
        options.limit() == 0 ? Long.MAX_VALUE - 1 : Math.min(options.limit(), Long.MAX_VALUE - 1);
    AtomicLong found = new AtomicLong();
    CompletableFuture<Void> read;
    if (options.target() == SortTarget.KEY || options.inKeyOrder()) {
      // One more key than the limit shows whether there are further keys.
      read = forEachPage(client.pages(keys, options.withLimit(limit + 1)), response, page -> {
        long wanted = Math.min(page.size(), limit - found.getAndAdd(page.size()));
        appendInParts(page.subList(0, (int) wanted), response, fields);
      });
    } else {
      SortedKeys sorted = new SortedKeys(options, limit, response, fields);
      read = forEachPage(client.pages(keys, sorted.scanOptions()), response, page -> {
            found.addAndGet(page.size());
            page.forEach(sorted::add);
          })
          .thenRunAsync(sorted::finish, response.executor());
    }
    return read.thenApply(done -> new Appended(Math.min(found.get(), limit), found.get() > limit));
  }

  private static void appendInParts(
      List<KeyValue> kvs, LargeMessage response, Function<List<KeyValue>, Message> fields) {
    for (List<KeyValue> part :
        Batcher.divide(kvs, Integer.MAX_VALUE, LargeMessage.PART_BYTES, KvResponses::bytes)) {
      response.add(fields.apply(part));
    }
    response.requireOneMessage();
  }

  private CompletableFuture<Void> forEachPage(
      PageReader pages, LargeMessage response, Consumer<List<KeyValue>> action) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    nextPage(pages, response, action, done);
    return done;
  }

  private void nextPage(
      PageReader pages,
      LargeMessage response,
      Consumer<List<KeyValue>> action,
      CompletableFuture<Void> done) {
    Futures.onComplete(
        permits
            .reserve(1)
            .thenCompose(permit -> readPage(pages, response, action)
                .whenComplete((more, failure) -> permits.release(1))),
        (more, failure) -> {
          if (failure != null) {
            done.completeExceptionally(failure);
          } else if (more) {
            nextPage(pages, response, action, done);
          } else {
            done.complete(null);
          }
        });
  }

  /** Returns whether there was a page. */
  private CompletableFuture<Boolean> readPage(
      PageReader pages, LargeMessage response, Consumer<List<KeyValue>> action) {
    return CompletableFuture.completedFuture(pages)
        .thenComposeAsync(
            reader -> response.isClosed()
                ? CompletableFuture.failedFuture(CallMemory.ENDED.asRuntimeException())
                : reader.next(),
            response.executor())
        .thenComposeAsync(
            page -> {
              page.ifPresent(found -> action.accept(found.kvs()));
              long bytes = page.stream()
                  .flatMap(found -> found.kvs().stream())
                  .mapToLong(KvResponses::bytes)
                  .sum();
              return throttle.after(bytes).thenApply(paid -> page.isPresent());
            },
            response.executor());
  }
}

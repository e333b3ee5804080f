package io.quorate.datamove.migrate;

import io.quorate.client.CopiedChange;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;

/**
 * Copies the current keys of the source, page by page, on threads of its own. Each page has its own revision, so the
 * source may be compacted meanwhile; the changes of all revisions are applied by others. Thread-safe.
 */
final class KeyCopy implements AutoCloseable {
  private static final int PAGE_KEYS = 1_000;

  /** Position among the changes of a revision. Above those of the source's own changes. */
  private static final int COPIED = 1 << 30;

  private final EtcdSource source;
  private final QuorateClient client;
  private final CopyTarget target;
  private final int parallel;
  private final ExecutorService threads;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private volatile MigrationState state;
  private final LongAdder keys = new LongAdder();
  private volatile boolean closed;

  /** A page that is being written. */
  private record Written(EtcdSource.Page page, CompletableFuture<Void> done) {}

  KeyCopy(
      EtcdSource source,
      QuorateClient client,
      CopyTarget target,
      int parallel,
      MigrationState state) {
    this.source = source;
    this.client = client;
    this.target = target;
    this.parallel = parallel;
    this.state = state;
    this.threads = Executors.newFixedThreadPool(parallel + 1, DaemonThreads.named("key-copy"));
  }

  void start() {
    threads.execute(() -> {
      try {
        run();
        end.complete(null);
      } catch (RuntimeException e) {
        end.completeExceptionally(Futures.cause(e));
      }
    });
  }

  private void run() {
    Deque<Written> writing = new ArrayDeque<>();
    Optional<Bytes> next = state.copyFrom();
    while ((next.isPresent() || !writing.isEmpty()) && !closed) {
      if (next.isPresent() && writing.size() < parallel) {
        Bytes from = next.get();
        EtcdSource.Page page = source.page(from, PAGE_KEYS);
        boolean again = state.again();
        writing.add(
            new Written(page, CompletableFuture.runAsync(() -> write(from, page, again), threads)));
        next = page.next();
      } else {
        Written first = writing.remove();
        first.done().join();
        keys.add(first.page().kvs().size());
        state = state.copied(first.page().next(), first.page().revision());
      }
    }
  }

  private void write(Bytes from, EtcdSource.Page page, boolean again) {
    List<CopiedChange> changes = new ArrayList<>();
    for (KeyValue kv : page.kvs()) {
      changes.add(new CopiedChange(kv, COPIED | (kv.key().hashCode() & (COPIED - 2))));
    }
    if (again) {
      changes.addAll(deleted(from, page));
    }
    target.write(changes);
  }

  /** Returns deletions of the keys that the new cluster has and the source has not. */
  private List<CopiedChange> deleted(Bytes from, EtcdSource.Page page) {
    Set<Bytes> there = new HashSet<>();
    page.kvs().forEach(kv -> there.add(kv.key()));
    KeyRange range = KeyRange.of(from, page.next().orElse(Bytes.EMPTY));
    List<CopiedChange> changes = new ArrayList<>();
    for (KeyValue kv : client
        .range(range, RangeOptions.DEFAULT.withKeysOnly().withoutCount())
        .join()
        .kvs()) {
      if (!there.contains(kv.key())) {
        changes.add(new CopiedChange(
            new KeyValue(kv.key(), Bytes.EMPTY, 0, page.revision(), 0, 0),
            COPIED | (kv.key().hashCode() & (COPIED - 2))));
      }
    }
    return changes;
  }

  /** Returns the state with the progress of the copy: everything before its {@code copyFrom} is written. */
  MigrationState state() {
    return state;
  }

  /** Returns the number of copied keys. */
  long keys() {
    return keys.sum();
  }

  /** Throws the failure that ended the copy, if any. */
  void check() {
    if (end.isCompletedExceptionally()) {
      try {
        end.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof RuntimeException failure ? failure : e;
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    threads.shutdownNow();
  }
}

package io.quorate.gateway.maintenance;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupRecords;
import io.quorate.client.backup.LeaseListing;
import io.quorate.client.backup.SnapshotFile;
import io.quorate.client.call.Priority;
import io.quorate.client.placement.HistoryClient;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.StreamMemory;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.etcd.SnapshotResponse;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Streams a snapshot of all keys at one revision, with leases, users and roles, to a client. A GC
 * barrier keeps the revision readable. The next page is read while one is sent. Created for one
 * call. Runs one step at a time, on the SDK's callback threads or the transport's.
 */
final class SnapshotStream {
  /** If the client reads nothing for this time, the barrier expires, and the snapshot fails. */
  private static final Duration BARRIER_TTL = Duration.ofMinutes(5);

  private static final Duration RENEW_EVERY = Duration.ofMinutes(1);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);
  private static final int BLOB_BYTES = 1 << 20;
  private static final int BLOCK_LEASES = 10_000;

  private final QuorateClient client;
  private final HistoryClient history;
  private final ServerCallStreamObserver<SnapshotResponse> call;
  private final StreamMemory memory;
  private final Runnable onEnd;
  private final String barrier =
      "snapshot-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
  private final MessageDigest sum;
  /** True while a page is read, and permanently after the end of the call. */
  private final AtomicBoolean busy = new AtomicBoolean(true);

  private final AtomicBoolean over = new AtomicBoolean();

  // Accessed only by the running step.
  private @Nullable PageReader pages;
  private CompletableFuture<Optional<RangeResult>> ahead = new CompletableFuture<>();
  private String namespace = NamespaceKeys.DEFAULT_NAME;
  private long estimate;
  private long sent;
  private long keys;
  private long renewedNanos = System.nanoTime();

  /**
   * Creates the snapshot of a new call.
   *
   * @param memory memory for its pages
   * @param onEnd called once at the end of the call
   */
  SnapshotStream(
      QuorateClient client,
      ServerCallStreamObserver<SnapshotResponse> call,
      StreamMemory memory,
      Runnable onEnd) {
    this.memory = memory;
    this.client = client;
    this.history = client.placement().history();
    this.call = call;
    this.onEnd = onEnd;
    try {
      this.sum = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  void begin() {
    call.setOnReadyHandler(this::step);
    call.setOnCancelHandler(this::end);
    Futures.ignore(memory
        .reserve()
        .thenCompose(reserved -> client.namespaces().list())
        .thenCompose(namespaces -> {
          if (namespaces.size() > 1) {
            throw Status.FAILED_PRECONDITION
                .withDescription(
                    "quorate: the cluster has several namespaces, and a snapshot holds only one: use 'quorate backup'")
                .asRuntimeException();
          }
          namespaces.forEach(own -> namespace = own.getInfo().getName());
          return client.placement().lookup(KeyRange.ALL, 0);
        })
        .thenCombine(
            history.hold(barrier, "etcd snapshot", 0, BARRIER_TTL), (listing, revision) -> {
              estimate = listing.regions().stream()
                  .mapToLong(region -> region.approximateBytes())
                  .sum();
              return revision;
            })
        .thenCompose(revision -> client
            .placement()
            .auth()
            .export()
            .thenAcceptBoth(
                LeaseListing.read(client.leases(), revision),
                (auth, leases) -> start(revision, auth, leases)))
        .exceptionally(failure -> {
          fail(failure);
          return null;
        }));
  }

  private void start(long revision, AuthImage auth, Map<Long, Long> leases) {
    pages = client.pages(
        KeyRange.ALL,
        RangeOptions.DEFAULT.at(revision).withBelowCompacted().withTimeout(PAGE_TIMEOUT));
    ahead = pages.next(Priority.BACKGROUND);
    send(new SnapshotFile.Head(client.placement().clusterId(), revision, System.currentTimeMillis())
        .encode());
    send(BackupBlock.encode(List.of(BackupRecords.auth(auth), BackupRecords.namespace(namespace))));
    List<KeyValue> records = leases.entrySet().stream()
        .map(lease -> BackupRecords.lease(lease.getKey(), lease.getValue()))
        .toList();
    for (int from = 0; from < records.size(); from += BLOCK_LEASES) {
      send(
          BackupBlock.encode(records.subList(from, Math.min(records.size(), from + BLOCK_LEASES))));
    }
    busy.set(false);
    step();
  }

  private void step() {
    PageReader reader = pages;
    if (reader == null || over.get() || !call.isReady() || !busy.compareAndSet(false, true)) {
      return;
    }
    renew();
    Futures.onComplete(ahead, (page, failure) -> {
      if (failure != null) {
        fail(failure);
      } else if (page.isPresent()) {
        ahead = reader.next(Priority.BACKGROUND);
        add(page);
      } else {
        confirm();
      }
    });
  }

  private void renew() {
    long now = System.nanoTime();
    if (now - renewedNanos > RENEW_EVERY.toNanos()) {
      renewedNanos = now;
      // If the barrier has expired, the read of the next page fails.
      Futures.ignore(history.renew(barrier));
    }
  }

  private void add(Optional<RangeResult> page) {
    keys += page.orElseThrow().kvs().size();
    send(BackupBlock.encode(page.orElseThrow().kvs()));
    memory.sent();
    busy.set(false);
    step();
  }

  private void send(byte[] bytes) {
    sum.update(bytes);
    for (int from = 0; from < bytes.length; from += BLOB_BYTES) {
      int length = Math.min(BLOB_BYTES, bytes.length - from);
      sent += length;
      // The total size is not known in advance. So the estimate stays above 0 until the end.
      respond(Math.max(1, estimate - sent), UnsafeByteOperations.unsafeWrap(bytes, from, length));
    }
  }

  private void respond(long remaining, ByteString blob) {
    if (!over.get()) {
      call.onNext(SnapshotResponse.newBuilder()
          .setRemainingBytes(remaining)
          .setBlob(blob)
          .build());
    }
  }

  /** A recovery that loses data deletes the barrier. The pages are then of two histories. */
  private void confirm() {
    Futures.onComplete(history.renew(barrier), (revision, failure) -> {
      if (failure == null) {
        finish();
      } else {
        fail(Status.ABORTED
            .withDescription("quorate: the GC barrier of the snapshot was lost; save it again: "
                + Futures.cause(failure).getMessage())
            .asRuntimeException());
      }
    });
  }

  private void finish() {
    byte[] end = SnapshotFile.end(sent, keys);
    sum.update(end);
    respond(SnapshotFile.SUM_BYTES, UnsafeByteOperations.unsafeWrap(end));
    respond(0, UnsafeByteOperations.unsafeWrap(sum.digest()));
    if (end()) {
      call.onCompleted();
    }
  }

  private void fail(Throwable cause) {
    if (end()) {
      call.onError(EtcdErrors.of(cause));
    }
  }

  /** Ends the stream. Returns whether it was still active. */
  private boolean end() {
    if (!over.compareAndSet(false, true)) {
      return false;
    }
    Futures.ignore(history.release(barrier));
    onEnd.run();
    return true;
  }
}

package io.quorate.datamove.etcd;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.api.Internal;
import io.quorate.client.CopiedChange;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * All changes of a range in etcd after a revision, in their order. Opens the watch again after a
 * failure. etcd sends each revision alone, so responses are requested ahead up to a limit, and
 * those at hand are returned together. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class EtcdWatch implements AutoCloseable {
  private static final long RETRY_MILLIS = 200;
  private static final int AHEAD_BYTES = 16 << 20;
  private static final int TOGETHER_BYTES = 1 << 20;

  private final EtcdClient etcd;
  private final KeyRange range;
  private final Duration timeout;
  private long revision;
  private long last;
  private int sub;
  private long failingSinceNanos;
  private @Nullable Stream stream;
  /** Why the watch has ended, if that was not handled yet. */
  private @Nullable Object ended;

  /**
   * Changes of the source.
   *
   * @param revision all changes up to here were returned
   */
  public record Changes(List<CopiedChange> changes, long revision) {}

  /** The source has removed changes that were not read yet. */
  public static final class CompactedException extends RuntimeException {
    CompactedException(long revision) {
      super("etcd has removed the changes before revision " + revision);
    }
  }

  /**
   * Creates a watch that opens with the first {@link #poll}.
   *
   * @param after revision of the last change that is not needed
   * @param timeout how long the watch is opened again before {@link EtcdUnavailableException} is
   *     thrown
   */
  public EtcdWatch(EtcdClient etcd, KeyRange range, long after, Duration timeout) {
    this.etcd = etcd;
    this.range = range;
    this.revision = after;
    this.timeout = timeout;
  }

  /** Returns the revision up to which all changes were returned. */
  public long revision() {
    return revision;
  }

  /**
   * Waits for the next changes.
   *
   * @return empty if there were none in time
   * @throws CompactedException if changes are missing
   */
  public Optional<Changes> poll(Duration wait) throws InterruptedException {
    Object pending = ended;
    if (pending != null) {
      ended = null;
      end(pending);
    }
    Stream open = stream;
    if (open == null) {
      open = new Stream();
      stream = open;
      open.start(revision + 1);
    }
    Object next = open.received.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
    List<CopiedChange> changes = new ArrayList<>();
    long bytes = 0;
    while (next instanceof WatchResponse response && !response.getCanceled()) {
      failingSinceNanos = 0;
      open.taken(response);
      add(response, changes);
      bytes += response.getSerializedSize();
      next = bytes < TOGETHER_BYTES ? open.received.poll() : null;
    }
    if (next != null && !changes.isEmpty()) {
      // First return what came before the end of the watch.
      ended = next;
    } else if (next != null) {
      end(next);
    }
    return changes.isEmpty() ? Optional.empty() : Optional.of(new Changes(changes, revision));
  }

  private void end(Object last) throws InterruptedException {
    close();
    if (last instanceof Status status) {
      retryLater(status);
    } else if (last instanceof WatchResponse response) {
      if (response.getCompactRevision() > 0) {
        throw new CompactedException(response.getCompactRevision());
      }
      retryLater(Status.UNKNOWN.withDescription(response.getCancelReason()));
    }
  }

  private void retryLater(Status status) throws InterruptedException {
    long now = System.nanoTime();
    failingSinceNanos = failingSinceNanos == 0 ? now : failingSinceNanos;
    if (!etcd.canRetry(status)) {
      throw new BackupException("etcd ended the watch: " + status.getDescription());
    }
    if (now - failingSinceNanos > timeout.toNanos()) {
      throw new EtcdUnavailableException("the watch on etcd fails: " + status.getDescription());
    }
    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
  }

  private void add(WatchResponse response, List<CopiedChange> to) {
    for (Event event : response.getEventsList()) {
      KeyValue kv = EtcdMessages.keyValue(event.getKv());
      sub = kv.modRevision() == last ? sub + 1 : 0;
      last = kv.modRevision();
      to.add(new CopiedChange(
          event.getType() == Event.EventType.DELETE
              ? new KeyValue(kv.key(), Bytes.EMPTY, 0, kv.modRevision(), 0, 0)
              : kv,
          sub));
    }
    if (response.getEventsCount() > 0) {
      // More changes of the last revision may follow in the next response.
      revision = Math.max(revision, response.getFragment() ? last - 1 : last);
    }
  }

  @Override
  public void close() {
    Stream open = stream;
    stream = null;
    // Changes of an incomplete revision are returned again.
    last = 0;
    if (open != null) {
      open.cancel();
    }
  }

  /** One attempt to watch. */
  private final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
    final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    /** Size of the responses that were not taken yet. */
    private final AtomicLong waiting = new AtomicLong();

    private final AtomicBoolean paused = new AtomicBoolean();
    private volatile @Nullable ClientCallStreamObserver<WatchRequest> requests;

    void start(long from) {
      try {
        var out = WatchGrpc.newStub(etcd.authenticated()).watch(this);
        out.onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(EtcdClient.border(range.start()))
                .setRangeEnd(EtcdClient.border(range.end()))
                .setStartRevision(from)
                .setFragment(true))
            .build());
      } catch (RuntimeException e) {
        received.add(Status.fromThrowable(e));
      }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
      requests = stream;
      stream.disableAutoRequestWithInitial(1);
    }

    void taken(WatchResponse response) {
      waiting.addAndGet(-response.getSerializedSize());
      requestUnlessFull();
    }

    private void requestUnlessFull() {
      ClientCallStreamObserver<WatchRequest> open = requests;
      if (open != null && waiting.get() < AHEAD_BYTES && paused.compareAndSet(true, false)) {
        open.request(1);
      }
    }

    void cancel() {
      ClientCallStreamObserver<WatchRequest> open = requests;
      if (open != null) {
        open.cancel("the watch is closed", null);
      }
    }

    @Override
    public void onNext(WatchResponse response) {
      waiting.addAndGet(response.getSerializedSize());
      received.add(response);
      paused.set(true);
      requestUnlessFull();
    }

    @Override
    public void onError(Throwable failure) {
      received.add(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
      received.add(Status.UNAVAILABLE.withDescription("the server ended the stream"));
    }
  }
}

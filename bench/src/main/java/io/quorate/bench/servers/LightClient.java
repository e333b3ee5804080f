package io.quorate.bench.servers;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Gets, puts and watches one key among those of a {@link BadClient} and one elsewhere, and holds a
 * lease of 5 s, by etcd's API. Used once.
 */
final class LightClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();
  private static final int LEASE_SECONDS = 5;

  private final ManagedChannel channel;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final LongAdder failed = new LongAdder();
  private final long lease;
  private final Future<Long> same;
  private final Future<Long> other;
  private volatile boolean stopped;

  /** @param sameNanos longest request or event among the keys of the bad client */
  record Result(long failed, boolean lostLease, long otherNanos, long sameNanos) {}

  LightClient(String address) {
    channel = BadClient.connect(address);
    lease = LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
        .getID();
    threads.execute(this::renew);
    same = threads.submit(() -> work(BadClient.PREFIX));
    other = threads.submit(() -> work("other/"));
  }

  /**
   * Sends each keep-alive on time, and opens a new stream after an error, as etcd's Go client does.
   */
  private void renew() {
    CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);
    StreamObserver<LeaseKeepAliveRequest> stream = null;
    while (!stopped) {
      if (stream == null || ended.isDone()) {
        ended = new CompletableFuture<>();
        stream = LeaseGrpc.newStub(channel)
            .leaseKeepAlive(BadClient.<LeaseKeepAliveResponse>observer(response -> {}, ended));
      }
      stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(LEASE_SECONDS) / 3);
    }
  }

  /** Returns the longest time of a get, a put, or the event of a put. */
  private long work(String prefix) throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8(prefix + "light");
    BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
    WatchGrpc.newStub(channel)
        .watch(BadClient.<WatchResponse>observer(
            response -> revisions.add(
                response.getEventsCount() == 0
                    ? 0
                    : response.getEventsList().getLast().getKv().getModRevision()),
            new CompletableFuture<>()))
        .onNext(WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(BadClient.end(prefix)))
            .build());
    revisions.take();
    long longest = 0;
    while (!stopped) {
      try {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
        long began = System.nanoTime();
        var unused = kv.range(RangeRequest.newBuilder().setKey(key).build());
        long read = System.nanoTime();
        long revision =
            kv.put(PutRequest.newBuilder().setKey(key).build()).getHeader().getRevision();
        Long seen;
        do {
          seen = revisions.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } while (seen != null && seen < revision);
        failed.add(seen == null ? 1 : 0);
        longest = Math.max(longest, Math.max(read - began, System.nanoTime() - read));
      } catch (StatusRuntimeException e) {
        failed.increment();
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return longest;
  }

  /** Waits for the running requests. */
  Result finish() throws InterruptedException, ExecutionException {
    long left = LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT)
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
        .getTTL();
    stopped = true;
    long otherNanos = other.get();
    long sameNanos = same.get();
    return new Result(failed.sum(), left < 0, otherNanos, sameNanos);
  }

  @Override
  public void close() {
    stopped = true;
    channel.shutdownNow();
    threads.shutdownNow();
  }
}

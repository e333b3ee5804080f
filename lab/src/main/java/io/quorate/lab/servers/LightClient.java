package io.quorate.lab.servers;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.TaskScheduler;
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
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAccumulator;
import org.jspecify.annotations.Nullable;

/**
 * Gets, puts and watches one key among those of a {@link BadClient} and one elsewhere, and holds a
 * lease of 5 s, by etcd's API. Used once.
 */
final class LightClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ROUNDS_PER_SECOND = 20;
  private static final int LEASE_SECONDS = 5;

  private final ManagedChannel channel;
  private final TaskScheduler keepAlives = new TaskScheduler("keep-alives");
  private final long lease;
  private final Rounds same;
  private final Rounds other;

  /** Confined to the thread of the keep-alives, like the stream. */
  private CompletableFuture<Void> streamEnded = CompletableFuture.completedFuture(null);

  private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;

  /** @param sameNanos longest request or event among the keys of the bad client */
  record Result(long failed, boolean lostLease, long otherNanos, long sameNanos) {}

  LightClient(String address) throws InterruptedException {
    channel = BadClient.connect(address);
    lease = LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
        .getID();
    keepAlives
        .task("keep-alive", this::renew)
        .every(Duration.ofSeconds(LEASE_SECONDS).dividedBy(3));
    same = new Rounds(BadClient.PREFIX);
    other = new Rounds("other/");
  }

  /**
   * Sends a keep-alive on time, and opens a new stream after an error, as etcd's Go client does.
   */
  private void renew() {
    if (stream == null || streamEnded.isDone()) {
      streamEnded = new CompletableFuture<>();
      stream = LeaseGrpc.newStub(channel)
          .leaseKeepAlive(BadClient.<LeaseKeepAliveResponse>observer(_ -> {}, streamEnded));
    }
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /** Repeats a get and a put of one key, and waits for the event of the put. */
  private final class Rounds {
    private final ByteString key;
    private final BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    private final LoadGenerator load;

    Rounds(String prefix) throws InterruptedException {
      key = ByteString.copyFromUtf8(prefix + "light");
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
      if (revisions.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS) == null) {
        throw new IllegalStateException("the watch of " + prefix + " was not created");
      }
      load = new LoadGenerator(1).start(Schedule.atMost(ROUNDS_PER_SECOND), _ -> round());
    }

    private CompletableFuture<?> round() {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
      long began = System.nanoTime();
      var _ = kv.range(RangeRequest.newBuilder().setKey(key).build());
      long read = System.nanoTime();
      long revision =
          kv.put(PutRequest.newBuilder().setKey(key).build()).getHeader().getRevision();
      try {
        Long seen;
        do {
          seen = revisions.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } while (seen != null && seen < revision);
        longestNanos.accumulate(Math.max(read - began, System.nanoTime() - read));
        return seen == null
            ? CompletableFuture.failedFuture(new TimeoutException("no event"))
            : CompletableFuture.completedFuture(null);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return CompletableFuture.failedFuture(e);
      }
    }
  }

  /** Waits for the running requests. */
  Result finish() throws InterruptedException {
    long left = LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(TIMEOUT)
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
        .getTTL();
    other.load.stop();
    same.load.stop();
    return new Result(
        other.load.errors() + same.load.errors(),
        left < 0,
        other.longestNanos.get(),
        same.longestNanos.get());
  }

  @Override
  public void close() {
    keepAlives.close();
    channel.shutdownNow();
  }
}

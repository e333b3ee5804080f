package io.quorate.datamove.migrate;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.proto.etcd.mvcc.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Clients of etcd's API that write to keys of their own, and one that watches them like etcd's own
 * client.
 */
final class GatewayClients {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("registry/live/");
  private static final ByteString END = ByteString.copyFromUtf8("registry/live0");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Channel channel;
  private final int writers;
  private final NavigableSet<Long> writes = new ConcurrentSkipListSet<>();
  private final NavigableSet<Long> events = new ConcurrentSkipListSet<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<Future<?>> running = new ArrayList<>();
  private volatile boolean stopped;

  GatewayClients(Channel channel, int writers) {
    this.channel = channel;
    this.writers = writers;
  }

  void start(ExecutorService threads) {
    watch(1);
    for (int i = 0; i < writers; i++) {
      int writer = i;
      running.add(threads.submit(() -> write(writer)));
    }
  }

  private void write(int writer) {
    for (int i = 0; !stopped; i++) {
      try {
        writes.add(KVGrpc.newBlockingStub(channel)
            .put(PutRequest.newBuilder()
                .setKey(PREFIX.concat(ByteString.copyFromUtf8(writer + "/" + i % 20)))
                .setValue(ByteString.copyFromUtf8("live " + i))
                .build())
            .getHeader()
            .getRevision());
      } catch (RuntimeException e) {
        failures.add(e);
        return;
      }
    }
  }

  /** Watches from a revision on. After the end of the stream, continues after the last event. */
  private void watch(long from) {
    StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel)
        .watch(new StreamObserver<>() {
          private long next = from;

          @Override
          public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
              failures.add(new IllegalStateException("cancelled: " + response));
            }
            for (Event event : response.getEventsList()) {
              if (!events.add(event.getKv().getModRevision())) {
                failures.add(new IllegalStateException("an event came twice: " + event));
              }
              next = event.getKv().getModRevision() + 1;
            }
          }

          @Override
          public void onError(Throwable ended) {
            if (!stopped) {
              watch(next);
            }
          }

          @Override
          public void onCompleted() {
            onError(new IllegalStateException("completed"));
          }
        });
    requests.onNext(WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(PREFIX).setRangeEnd(END).setStartRevision(from))
        .build());
  }

  void awaitWrites(int more) {
    int before = writes.size();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> writes.size() >= before + more || !failures.isEmpty());
  }

  /** Ends the writes, and waits for the last events. */
  void stop() throws Exception {
    stopped = true;
    for (Future<?> writer : running) {
      writer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    Awaitility.await().atMost(TIMEOUT).until(() -> events.containsAll(writes));
  }

  long lastRevision() {
    return writes.last();
  }

  NavigableSet<Long> writes() {
    return writes;
  }

  NavigableSet<Long> events() {
    return events;
  }

  Queue<Throwable> failures() {
    return failures;
  }
}

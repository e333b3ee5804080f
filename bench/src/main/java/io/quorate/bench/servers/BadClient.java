package io.quorate.bench.servers;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A client that is slow, gone or too eager. Each works on the keys under {@link #PREFIX} of a
 * benchmark's own servers. Blocks.
 */
enum BadClient {
  /** A function of the SDK that reads the keys, and takes 7 s. etcd has no such transaction. */
  SLOW_TRANSACTION {
    @Override
    String run(List<String> servers) {
      try (QuorateClient client = QuorateClient.connect(String.join(",", servers))) {
        client.blocking().transact(transaction -> {
          int keys = transaction.range(KeyRange.prefix(Bytes.utf8(PREFIX))).size();
          LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(7));
          transaction.put(Bytes.utf8("sum"), Bytes.utf8(Integer.toString(keys)));
          return keys;
        });
        return "committed";
      } catch (QuorateException e) {
        return "not committed";
      }
    }
  },

  /** 300 watchers that read nothing, and values of 1 MB. */
  VANISHED_WATCHERS {
    @Override
    String run(List<String> servers) {
      List<ManagedChannel> channels =
          Stream.generate(() -> connect(servers.getFirst())).limit(300).toList();
      try {
        for (ManagedChannel channel : channels) {
          ClientCall<WatchRequest, WatchResponse> watch =
              channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
          watch.start(new ClientCall.Listener<>() {}, new Metadata());
          watch.sendMessage(WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder().setKey(key("")).setRangeEnd(end(PREFIX)))
              .build());
          var unused = KVGrpc.newBlockingStub(channel)
              .range(RangeRequest.newBuilder().setKey(key("")).build());
        }
        for (int i = 0; i < 5; i++) {
          var unused = KVGrpc.newBlockingStub(channels.getFirst())
              .put(PutRequest.newBuilder()
                  .setKey(key("large"))
                  .setValue(ByteString.copyFrom(new byte[1_000_000]))
                  .build());
          LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
        return "";
      } finally {
        channels.forEach(ManagedChannel::shutdownNow);
      }
    }
  },

  /** Transactions of two million gets. */
  HUGE_TRANSACTION {
    @Override
    String run(List<String> servers) {
      RequestOp get = RequestOp.newBuilder()
          .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();
      TxnRequest huge = TxnRequest.newBuilder()
          .addAllSuccess(Collections.nCopies(2_000_000, get))
          .build();
      return withStub(
          servers,
          kv -> IntStream.range(0, 4)
              .mapToObj(i -> {
                try {
                  return kv.txn(huge).getSucceeded() ? "accepted" : "executed";
                } catch (StatusRuntimeException e) {
                  return e.getStatus().getCode().name();
                }
              })
              .distinct()
              .collect(Collectors.joining(", ")));
    }
  },

  /**
   * Ten times as many requests as the servers finish within their timeout of 1 s, each repeated at
   * once.
   */
  RETRY_STORM {
    @Override
    String run(List<String> servers) {
      List<ManagedChannel> channels = IntStream.range(0, 30)
          .mapToObj(i -> connect(servers.get(i % servers.size())))
          .toList();
      try {
        var unused = putsPerSecond(channels, 256);
        long capacity = putsPerSecond(channels, 256);
        int clients = (int) Math.min(STORM_CLIENTS_MAX, 10 * capacity);
        return "%d of %d puts a second with %d clients"
            .formatted(putsPerSecond(channels, clients), capacity, clients);
      } finally {
        channels.forEach(ManagedChannel::shutdownNow);
      }
    }
  },

  /** Deletes 400,000 keys at once. */
  LARGE_DELETION {
    @Override
    void prepare(List<String> servers) {
      var unused = withStub(servers, kv -> {
        IntStream.range(0, 400_000 / 100).parallel().forEach(batch -> {
          TxnRequest.Builder puts = TxnRequest.newBuilder();
          IntStream.range(0, 100)
              .forEach(i -> puts.addSuccessBuilder()
                  .getRequestPutBuilder()
                  .setKey(key("a/" + batch + "/" + i)));
          var unusedResponse = kv.txn(puts.build());
        });
        return "";
      });
    }

    @Override
    String run(List<String> servers) {
      return withStub(
          servers,
          kv -> kv.deleteRange(DeleteRangeRequest.newBuilder()
                      .setKey(key("a/"))
                      .setRangeEnd(end(PREFIX + "a/"))
                      .build())
                  .getDeleted()
              + " keys");
    }
  };

  static final String PREFIX = "bad/";

  /** More would measure the memory of this process. */
  private static final int STORM_CLIENTS_MAX = 40_000;

  private static final Duration STORM_TIME = Duration.ofSeconds(10);

  /** Runs before the light client starts. */
  void prepare(List<String> servers) {}

  /** Returns what the client itself has got. */
  abstract String run(List<String> servers);

  static ManagedChannel connect(String address) {
    return NettyChannelBuilder.forTarget(address)
        .usePlaintext()
        .directExecutor()
        .flowControlWindow(65_535)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static ByteString key(String rest) {
    return ByteString.copyFromUtf8(PREFIX + rest);
  }

  static ByteString end(String prefix) {
    return Bytes.utf8(prefix).prefixEnd().toByteString();
  }

  /** @param ended completes at the end of the call, and fails with it */
  static <T> StreamObserver<T> observer(Consumer<T> each, CompletableFuture<Void> ended) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        each.accept(response);
      }

      @Override
      public void onError(Throwable failure) {
        ended.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        ended.complete(null);
      }
    };
  }

  private static String withStub(
      List<String> servers, Function<KVGrpc.KVBlockingStub, String> work) {
    ManagedChannel channel = connect(servers.getFirst());
    try {
      return work.apply(KVGrpc.newBlockingStub(channel));
    } finally {
      channel.shutdownNow();
    }
  }

  private static long putsPerSecond(List<ManagedChannel> channels, int clients) {
    long until = System.nanoTime() + STORM_TIME.toNanos();
    LongAdder done = new LongAdder();
    CompletableFuture<?>[] all = new CompletableFuture<?>[clients];
    for (int i = 0; i < clients; i++) {
      CompletableFuture<Void> finished = new CompletableFuture<>();
      all[i] = finished;
      repeat(
          channels.get(i % channels.size()),
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("storm/" + i)).build(),
          until,
          done,
          finished);
    }
    CompletableFuture.allOf(all).join();
    return done.sum() / STORM_TIME.toSeconds();
  }

  private static void repeat(
      ManagedChannel channel,
      PutRequest put,
      long until,
      LongAdder done,
      CompletableFuture<Void> finished) {
    if (System.nanoTime() - until >= 0) {
      finished.complete(null);
      return;
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    KVGrpc.newStub(channel)
        .withDeadlineAfter(Duration.ofSeconds(1))
        .put(put, observer(response -> done.increment(), ended));
    Futures.onComplete(
        ended,
        ForkJoinPool.commonPool(),
        (result, failure) -> repeat(channel, put, until, done, finished));
  }
}

package io.quorate.lab.servers;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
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
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
      Properties connection = new Properties();
      connection.setProperty(ConnectionOptions.PD, String.join(",", servers));
      try (QuorateClient client = ConnectionOptions.of(connection).open()) {
        client.blocking().transact(transaction -> {
          int keys = transaction.range(KeyRange.prefix(Bytes.utf8(PREFIX))).size();
          CompletableFuture.runAsync(
                  () -> {}, CompletableFuture.delayedExecutor(7, TimeUnit.SECONDS))
              .join();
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
    String run(List<String> servers) throws InterruptedException {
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
          var _ = KVGrpc.newBlockingStub(channel)
              .range(RangeRequest.newBuilder().setKey(key("")).build());
        }
        PutRequest large = PutRequest.newBuilder()
            .setKey(key("large"))
            .setValue(ByteString.copyFrom(new byte[1_000_000]))
            .build();
        LoadGenerator load = new LoadGenerator(1);
        load.send(
            Schedule.atRate(1).limit(5), (_, _) -> put(KVGrpc.newStub(channels.getFirst()), large));
        load.drain();
        load.requireNoFailure();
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
    String run(List<String> servers) throws InterruptedException {
      List<ManagedChannel> channels = IntStream.range(0, 30)
          .mapToObj(i -> connect(servers.get(i % servers.size())))
          .toList();
      try {
        var _ = putsPerSecond(channels, 256);
        long capacity = putsPerSecond(channels, 256);
        int clients = (int) Math.min(STORM_CLIENTS_MAX, 10 * capacity);
        return putsPerSecond(channels, clients) + " of " + capacity + " puts a second with "
            + clients + " clients";
      } finally {
        channels.forEach(ManagedChannel::shutdownNow);
      }
    }
  },

  /** Deletes 400,000 keys at once. */
  LARGE_DELETION {
    @Override
    void prepare(List<String> servers) {
      var _ = withStub(servers, kv -> {
        IntStream.range(0, 400_000 / 100).parallel().forEach(batch -> {
          TxnRequest.Builder puts = TxnRequest.newBuilder();
          IntStream.range(0, 100)
              .forEach(i -> puts.addSuccessBuilder()
                  .getRequestPutBuilder()
                  .setKey(key("a/" + batch + "/" + i)));
          var _ = kv.txn(puts.build());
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
  abstract String run(List<String> servers) throws InterruptedException;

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

  private static long putsPerSecond(List<ManagedChannel> channels, int clients)
      throws InterruptedException {
    LoadGenerator load = new LoadGenerator(clients)
        .startClients(random -> put(
            KVGrpc.newStub(channels.get(random.nextInt(channels.size())))
                .withDeadlineAfter(Duration.ofSeconds(1)),
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("storm/" + random.nextInt(STORM_CLIENTS_MAX)))
                .build()));
    return Math.round(
        load.measureAndStop("", "put", Duration.ZERO, STORM_TIME, List.of()).perSecond());
  }

  private static CompletableFuture<Void> put(KVGrpc.KVStub kv, PutRequest put) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    kv.put(put, observer(_ -> {}, ended));
    return ended;
  }
}

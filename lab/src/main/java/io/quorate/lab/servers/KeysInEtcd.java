package io.quorate.lab.servers;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.bench.setup.UnaryCall;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Numbered keys with random values in etcd. Thread-safe. */
final class KeysInEtcd implements AutoCloseable {
  private final ManagedChannel channel;
  private final int count;
  private final int valueBytes;

  KeysInEtcd(String address, int count, int valueBytes) {
    this.channel =
        Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
    this.count = count;
    this.valueBytes = valueBytes;
  }

  private ByteString key(long number) {
    return ByteString.copyFromUtf8("key" + number % count);
  }

  CompletableFuture<?> put(long number) {
    byte[] value = new byte[valueBytes];
    new SplittableRandom(number).nextBytes(value);
    return UnaryCall.send(
        channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT),
        PutRequest.newBuilder()
            .setKey(key(number))
            .setValue(UnsafeByteOperations.unsafeWrap(value))
            .build());
  }

  CompletableFuture<?> get(long number) {
    return UnaryCall.send(
        channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT),
        RangeRequest.newBuilder().setKey(key(number)).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}

package io.quorate.bench.ycsb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.quorate.bench.setup.UnaryCall;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.cli.option.Passwords;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Any server of etcd's API, through gRPC. Like etcd's own client, it has one connection per address
 * and uses them in turns. Reads are linearizable, and no request is repeated. Thread-safe.
 */
public final class EtcdStore implements AsyncStore {
  private final List<EtcdClient> clients = new ArrayList<>();
  private final List<Channel> channels = new ArrayList<>();
  private final AtomicInteger nextIndex = new AtomicInteger();
  private final Duration timeout;

  /** Connects, and logs in if the options name a user. */
  public EtcdStore(String addresses, ConnectionOptions options) {
    if (!options.namespace().isEmpty()) {
      throw new IllegalArgumentException("etcd's API selects a namespace by its port or by --user"
          + " NAMESPACE/NAME: remove --namespace and QUORATE_NAMESPACE");
    }
    TransportConfig transport = options.transport().withIoThreads(1);
    if (transport.tls().isEmpty() && addresses.contains("https://")) {
      throw new IllegalArgumentException("'" + addresses + "' requires TLS: set --cacert");
    }
    Optional<EtcdClient.Login> login = Optional.of(options.login())
        .filter(user -> !user.isEmpty())
        .map(user ->
            new EtcdClient.Login(Passwords.name(user), Passwords.of(user, Passwords.Source.USER)));
    List<Endpoint> endpoints =
        new ArrayList<>(Endpoint.parseList(addresses.replaceAll("https?://", "")));
    this.timeout = options.timeout();
    try {
      for (int i = 0; i < endpoints.size(); i++) {
        // A channel begins with the first address, and turns to the next when its server fails.
        EtcdClient client = new EtcdClient(new EtcdChannel(endpoints, transport), login);
        clients.add(client);
        channels.add(client.request(channel -> channel));
        Collections.rotate(endpoints, -1);
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
    Channel channel = channels.get(Math.floorMod(nextIndex.getAndIncrement(), channels.size()));
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    return UnaryCall.send(channel.newCall(method, options), request);
  }

  private static ByteString bytes(byte[] own) {
    return UnsafeByteOperations.unsafeWrap(own);
  }

  private static PutRequest putRequest(byte[] key, byte[] value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  @Override
  public CompletableFuture<?> put(byte[] key, byte[] value) {
    return call(KVGrpc.getPutMethod(), putRequest(key, value));
  }

  private CompletableFuture<RangeResponse> read(byte[] key) {
    return call(
        KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  private static byte @Nullable [] value(RangeResponse found) {
    return found.getKvsCount() == 0 ? null : found.getKvs(0).getValue().toByteArray();
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(byte[] key) {
    return read(key).thenApply(EtcdStore::value);
  }

  @Override
  public CompletableFuture<?> scan(byte[] from, int limit) {
    return range(from, new byte[1], limit);
  }

  @Override
  public CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit) {
    RangeRequest request = RangeRequest.newBuilder()
        .setKey(bytes(from))
        .setRangeEnd(bytes(end))
        .setLimit(limit)
        .build();
    return call(KVGrpc.getRangeMethod(), request)
        .thenApply(found ->
            found.getKvsList().stream().map(kv -> kv.getValue().toByteArray()).toList());
  }

  @Override
  public CompletableFuture<Boolean> tryModify(
      byte[] key, Function<byte @Nullable [], byte[]> change) {
    return read(key).thenCompose(found -> {
      TxnRequest request = TxnRequest.newBuilder()
          .addCompare(Compare.newBuilder()
              .setKey(bytes(key))
              .setTarget(Compare.CompareTarget.MOD)
              .setResult(Compare.CompareResult.EQUAL)
              .setModRevision(found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision()))
          .addSuccess(
              RequestOp.newBuilder().setRequestPut(putRequest(key, change.apply(value(found)))))
          .build();
      return call(KVGrpc.getTxnMethod(), request).thenApply(TxnResponse::getSucceeded);
    });
  }

  @Override
  public CompletableFuture<Boolean> delete(byte[] key) {
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
    return call(KVGrpc.getDeleteRangeMethod(), request).thenApply(done -> done.getDeleted() > 0);
  }

  /** Returns the number of members of the cluster. */
  CompletableFuture<Integer> members() {
    return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .thenApply(MemberListResponse::getMembersCount);
  }

  @Override
  public void close() {
    clients.forEach(EtcdClient::close);
  }
}

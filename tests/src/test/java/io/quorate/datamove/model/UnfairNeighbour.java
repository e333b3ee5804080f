package io.quorate.datamove.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.Located;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.Restore;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.model.RegionDescriptor;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.testing.GrpcMethods;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A tenant that does not play fair. It brings altered backups, sends any message of any service,
 * and keeps its tokens and streams when its namespace is dropped. It speaks only to the ports of
 * the cluster of its run. Not thread-safe. Blocks.
 */
final class UnfairNeighbour {
  private static final int SUBJECTS = 40;
  private static final int STEPS_PER_SUBJECT = 40;
  private static final int CALLS_PER_METHOD = 3;
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final Message READ_ALL =
      RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
  private static final Message WATCH_ALL = WatchRequest.newBuilder()
      .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL))
      .build();

  private final TenantCluster cluster;
  private final Random random;
  private final List<MethodDescriptor<?, ?>> methods = methods();
  private final List<Metadata> tokens = new ArrayList<>(List.of(new Metadata()));
  /** Methods whose responses had a value of another tenant. */
  private final Set<String> leaks = ConcurrentHashMap.newKeySet();

  UnfairNeighbour(TenantCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  /**
   * Returns the methods of all generated services. Those that change users come last, since they
   * may lock the caller out.
   */
  private static List<MethodDescriptor<?, ?>> methods() {
    return GrpcMethods.ALL.stream()
        .sorted(Comparator.comparing(method -> method.getFullMethodName().contains("Auth")))
        .toList();
  }

  /**
   * Has the operator restore an altered backup into its new namespace, and logs in with what that
   * has brought.
   */
  void moveIn(String name, Consumer<String> events) {
    AlteredBackup backup = AlteredBackup.draw(random);
    events.accept(name + " brings " + backup.keys() + " and "
        + backup.users().message(/* hashes= */ true).getUsers(0).getPasswordHash());
    try (QuorateClient own = cluster.operator.namespace(name)) {
      try {
        var _ = Restore.of(backup, own).run();
      } catch (BackupException | CompletionException refused) {
        events.accept("its restore is refused: " + refused.getMessage());
        if (InboundCopies.isClosed(CopyRun.stateOf(own))) {
          var _ = IncompleteCopy.open(own, false, events);
        }
      }
      TenantCluster.administerAtOnce(
          own, TenantCluster.addUser("root"), TenantCluster.addUser("a"), "role_add {name: 'a'}");
      TenantCluster.administerAtOnce(
          own,
          "grant_role {user: 'root' role: 'root'}",
          "grant_role {user: 'a' role: 'a'}",
          "grant_permission {name: 'a' perm {permType: READWRITE key: 'app/' range_end: 'app0'}}",
          "grant_permission {name: 'a' perm {permType: READ key: 'config/' range_end: 'config0'}}");
    }
    tokens.add(cluster.login(name + "/a", TenantCluster.TIMEOUT));
    tokens.add(cluster.login(name + "/root", TenantCluster.TIMEOUT));
    try {
      tokens.add(0, cluster.login(name + "/" + AlteredBackup.USER, SHORT_TIMEOUT));
    } catch (StatusRuntimeException refused) {
      events.accept("its login fails: " + refused.getMessage());
    }
  }

  /** Sends random messages as the users of its newest namespace. */
  void sendAnything(String name, Channel port) {
    RandomMessages messages;
    try (QuorateClient own = cluster.operator.namespace(name)) {
      messages = new RandomMessages(
          random,
          own.placement().clusterId(),
          regions(own.placement().listRegions().join()),
          regions(cluster.operator.placement().listAllRegions().join()));
    }
    List<Metadata> current = tokens.subList(tokens.size() - 2, tokens.size());
    sendSteps(messages, current);
    List<Channel> ports = List.of(
        cluster.shared(),
        port,
        cluster.channel(cluster.processes.pdAddress(1)),
        cluster.channel(cluster.processes.storePeerAddress(1)));
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (MethodDescriptor<?, ?> method : methods) {
      Descriptor type =
          ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
      for (int i = 0; i < CALLS_PER_METHOD; i++) {
        Metadata token = i == 0 ? tokens.get(random.nextInt(tokens.size())) : current.get(1);
        List<Message> request = List.of(messages.next(type));
        ports.forEach(channel ->
            calls.add(call(channel, token, method, request, SHORT_TIMEOUT, /* ends= */ true)));
      }
    }
    calls.forEach(CompletableFuture::join);
  }

  private static List<RegionDescriptor> regions(List<Located> located) {
    return located.stream().map(Located::region).toList();
  }

  /**
   * Sends many requests about the same transaction and key after each other, so that later steps
   * find the earlier ones.
   */
  private void sendSteps(RandomMessages messages, List<Metadata> users) {
    List<CompletableFuture<?>> streams = new ArrayList<>();
    for (int subject = 0; subject < SUBJECTS; subject++) {
      messages.changeSubject(
          cluster.operator.placement().oracle().current().join().revision());
      List<Message> batches = Stream.generate(() -> messages.next(RequestBatch.getDescriptor()))
          .limit(STEPS_PER_SUBJECT)
          .toList();
      streams.add(call(
          cluster.shared(),
          users.get(random.nextInt(2)),
          StoreServiceGrpc.getExchangeMethod(),
          batches,
          SHORT_TIMEOUT,
          /* ends= */ true));
      if (streams.size() > 4) {
        streams.remove(0).join();
      }
    }
    streams.forEach(CompletableFuture::join);
  }

  /**
   * Reads and watches all keys with each token that it has ever had, and without one. The watches
   * stay open.
   */
  void useOldTokens(Channel channel) {
    for (Metadata token : tokens) {
      Futures.ignore(call(
          channel,
          token,
          WatchGrpc.getWatchMethod(),
          List.of(WATCH_ALL),
          Duration.ofHours(1),
          /* ends= */ false));
    }
    tokens.stream()
        .map(token -> call(
            channel,
            token,
            KVGrpc.getRangeMethod(),
            List.of(READ_ALL),
            TenantCluster.TIMEOUT,
            /* ends= */ true))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Returns the methods that have returned values of other tenants since the last call. */
  List<String> takeLeaks() {
    List<String> found = List.copyOf(leaks);
    found.forEach(leaks::remove);
    return found;
  }

  @SuppressWarnings("unchecked") // The marshaller of every method writes any message of protobuf.
  private CompletableFuture<Status> call(
      Channel channel,
      Metadata token,
      MethodDescriptor<?, ?> method,
      List<Message> requests,
      Duration timeout,
      boolean ends) {
    ClientCall<Message, Message> call = channel.newCall(
        (MethodDescriptor<Message, Message>) method,
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
    CompletableFuture<Status> ended = new CompletableFuture<>();
    Metadata headers = new Metadata();
    headers.merge(token);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message response) {
            inspect(response.toByteString().toString(StandardCharsets.ISO_8859_1));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            inspect(String.valueOf(status.getDescription()));
            ended.complete(status);
          }

          private void inspect(String received) {
            if (received.contains(FairTenant.SECRET)) {
              leaks.add(method.getFullMethodName());
            }
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    requests.forEach(call::sendMessage);
    if (ends) {
      call.halfClose();
    }
    return ended;
  }
}

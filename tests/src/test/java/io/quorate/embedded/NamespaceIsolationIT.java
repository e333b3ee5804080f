package io.quorate.embedded;

import static io.quorate.embedded.NamespaceCluster.TIMEOUT;
import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.ShowHistoryResponse;
import io.quorate.testing.GrpcMethods;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Calls every method of every protocol on every port as root of a namespace, with each kind of
 * request and the names, keys, leases and regions of its neighbours. Everything that only the
 * neighbours have contains {@link #FOREIGN}.
 */
class NamespaceIsolationIT {
  private static final String FOREIGN = "confidential";
  private static final String OWN = "visible";
  private static final long LEASE = 7;
  private static final Bytes KEY = utf8("z");
  private static final Set<Status.Code> CLOSED =
      Set.of(Status.Code.UNIMPLEMENTED, Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);

  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private final Set<String> served = new TreeSet<>();
  private long clusterId;
  private long revision;

  /** Values for the fields of a request. */
  private record Target(RegionDescriptor region, Bytes key) {}

  @Test
  void rootOfANamespaceNeitherSeesNorChangesAnythingOutside() throws Exception {
    try (NamespaceCluster cluster = new NamespaceCluster(1)) {
      int port = FreePorts.take(1).get(0);
      QuorateClient own = cluster.create("shop", NamespaceSettings.newBuilder().setPort(port));
      List<QuorateClient> neighbours = List.of(
          cluster.operator, cluster.create(FOREIGN, NamespaceSettings.newBuilder(), FOREIGN));
      for (QuorateClient neighbour : neighbours) {
        fill(neighbour);
      }
      own.blocking().put(utf8(OWN), utf8(OWN));
      revision = own.blocking().snapshot().revision();
      clusterId = own.placement().clusterId();
      List<Object> before = state(cluster, neighbours);
      Metadata token = cluster.login("shop/root");
      Metadata withHeader = cluster.login("shop/root");
      withHeader.put(Selection.HEADER, "2");
      List<Channel> ports = List.of(
          cluster.channel(cluster.processes.storeAddress(1)),
          cluster.channel(cluster.processes.storePeerAddress(1)),
          cluster.channel(cluster.processes.pdAddress(1)),
          cluster.port(port));
      List<Target> targets = cluster.operator.placement().listAllRegions().join().stream()
          .map(Located::region)
          .flatMap(region -> Stream.of(Bytes.EMPTY, KEY, NamespaceKeys.prefix(2).concat(KEY))
              .map(key -> new Target(region, key)))
          .toList();

      for (MethodDescriptor<?, ?> method : GrpcMethods.ALL) {
        own.blocking().put(KEY, utf8(OWN));
        Set<Message> requests = requests(method, targets);
        List<CompletableFuture<Status>> calls = new ArrayList<>();
        for (Channel channel : ports) {
          if (call(
                      NamespaceCluster.with(token, channel),
                      method,
                      requests.iterator().next())
                  .join()
                  .getCode()
              == Status.Code.UNIMPLEMENTED) {
            continue;
          }
          Stream.of(token, withHeader)
              .forEach(headers -> requests.forEach(request ->
                  calls.add(call(NamespaceCluster.with(headers, channel), method, request))));
        }
        if (calls.stream().map(CompletableFuture::join).toList().stream()
            .anyMatch(status -> !CLOSED.contains(status.getCode())
                && !AuthError.NAMESPACE_NOT_FOUND.text().equals(status.getDescription()))) {
          served.add(method.getFullMethodName());
        }
        assertThat(received)
            .as("foreign data from %s", method.getFullMethodName())
            .noneMatch(text -> text.contains(FOREIGN));
      }

      assertThat(received).anyMatch(text -> text.contains(OWN));
      assertThat(state(cluster, neighbours)).isEqualTo(before);
      assertThat(served)
          .contains("etcdserverpb.Maintenance/Snapshot", "etcdserverpb.Auth/UserList");
      assertThat(served.stream()
              .filter(name -> name.startsWith("quorate."))
              .map(name -> name.replaceAll(".*/", "")))
          .containsExactlyInAnyOrder(
              "Members",
              "Oracle",
              "LookupRegions",
              // On the peer port, where servers look for their cluster before they have a token.
              "Describe",
              "CallBack",
              "ListStores",
              "ListNamespaces",
              "LogIn",
              "Administer",
              "Compact",
              "HoldBarrier",
              "RenewBarrier",
              "ReleaseBarrier",
              "ShowHistory",
              "Exchange",
              "Leaders",
              "Watch");
    }
  }

  private static void fill(QuorateClient neighbour) throws Exception {
    neighbour.leases().grant(3600, LEASE).join();
    neighbour
        .blocking()
        .putAll(
            Map.of(KEY, utf8(FOREIGN), utf8(FOREIGN), KEY), PutOptions.DEFAULT.withLease(LEASE));
    neighbour.placement().history().hold("web", FOREIGN, 0, Duration.ofHours(1)).join();
    Users.administer(neighbour, "user_add {name: 'web'}");
    Users.administer(neighbour, "role_add {name: '" + FOREIGN + "'}");
  }

  private static List<Object> state(NamespaceCluster cluster, List<QuorateClient> neighbours) {
    List<Object> state = new ArrayList<>();
    state.add(cluster.operator.placement().listAllRegions().join().stream()
        .map(Located::region)
        .toList());
    state.add(cluster.operator.namespaces().list().join().stream()
        .map(status -> status.getInfo().getSettings())
        .toList());
    for (QuorateClient neighbour : neighbours) {
      ShowHistoryResponse history = neighbour.placement().history().show().join();
      state.addAll(List.of(
          neighbour.blocking().range(KeyRange.ALL).kvs(),
          neighbour.blocking().leases().list(),
          neighbour.locks(KeyRange.ALL, 10).join(),
          neighbour.placement().auth().export().join(),
          history.getCompacted(),
          history.getBarriersCount()));
    }
    return state;
  }

  private Set<Message> requests(MethodDescriptor<?, ?> method, List<Target> targets) {
    Descriptor type =
        ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
    Set<Message> requests = new LinkedHashSet<>();
    for (Target target : targets) {
      Stream.of(false, true).forEach(flags -> requests.addAll(variants(type, target, flags, 0)));
    }
    return requests;
  }

  /**
   * Returns one message for each case of the type's oneof. A repeated field gets all variants of
   * its type.
   */
  private List<Message> variants(Descriptor type, Target target, boolean flags, int depth) {
    DynamicMessage.Builder common = DynamicMessage.newBuilder(type);
    List<FieldDescriptor> cases = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      if (field.getRealContainingOneof() != null) {
        cases.add(field);
      } else {
        List<?> values = values(field, target, flags, depth);
        if (!values.isEmpty()) {
          // Two writes of one key would make a transaction invalid.
          common.setField(
              field,
              !field.isRepeated()
                  ? values.get(0)
                  : field.getName().equals("requests")
                      ? values
                      : values.subList(0, Math.min(2, values.size())));
        }
      }
    }
    return cases.isEmpty()
        ? List.of(common.build())
        : cases.stream()
            .flatMap(field -> values(field, target, flags, depth).stream()
                .<Message>map(value -> common.clone().setField(field, value).build()))
            .toList();
  }

  private List<?> values(FieldDescriptor field, Target target, boolean flags, int depth) {
    String name = field.getName();
    if (name.equals("envelope")) {
      return List.of(Wire.clientEnvelope(clusterId, 1, new StoreId(1)));
    }
    return switch (field.getJavaType()) {
      case MESSAGE ->
        name.equals("epoch")
            ? List.of(Wire.epoch(target.region().epoch()))
            : depth > 4 ? List.of() : variants(field.getMessageType(), target, flags, depth + 1);
      case BOOLEAN ->
        List.of(flags && !name.matches("ignore_.*|no_.*|.*_only|keep_.*|repeated|physical"));
      case STRING ->
        name.equals("as_user")
            ? List.of("root")
            : name.matches("name|user|role") ? List.of("web") : List.of();
      case INT ->
        name.equals("ttl_ms") ? List.of(1) : name.equals("timeout_ms") ? List.of(1000) : List.of();
      case BYTE_STRING ->
        switch (name) {
          case "key", "keys", "start", "primary", "prefix", "from", "at", "name" ->
            List.of(target.key().toByteString());
          case "range_end" -> List.of(ByteString.copyFrom(new byte[1]));
          case "txn_id" -> List.of(ByteString.copyFrom(new byte[16]));
          default -> List.of();
        };
      case LONG ->
        switch (name) {
          case "region_id", "region_ids" -> List.of(target.region().id().value());
          case "id", "ids", "ID", "watch_id", "ask_id" -> List.of(LEASE);
          case "ttl", "TTL" -> List.of(3600L);
          case "start_revision" -> List.of(1L);
          case "revision" -> flags ? List.of(revision) : List.of();
          default -> List.of();
        };
      default -> List.of();
    };
  }

  /** A call that waits for events or for a lock ends at its deadline. */
  private CompletableFuture<Status> call(
      Channel channel, MethodDescriptor<?, ?> method, Message request) {
    String name = String.valueOf(method.getBareMethodName());
    boolean endless = name.matches("Watch.*|Oracle|Observe|Lock|Campaign");
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(
        endless ? 300 : TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    ClientCall<byte[], byte[]> call =
        channel.newCall(method.toBuilder(new RawMessages(), new RawMessages()).build(), options);
    CompletableFuture<Status> ended = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            received.add(new String(message, StandardCharsets.ISO_8859_1));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            received.add(status.toString());
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request.toByteArray());
    if (!endless || method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return ended;
  }
}

package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.cli.ServerLines;
import io.quorate.cli.node.ServerNode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.RecoveryClient;
import io.quorate.client.transport.Endpoint;
import io.quorate.concurrent.Termination;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers in this JVM: how their placement drivers come and go, and share the ports with their stores. */
class ServerPlacementIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();
  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private long revision;

  @AfterEach
  void stopAll() {
    Termination.closeAll(running);
  }

  @Test
  void separateProcessesBecomeAServerAndItsPlacementDriverMovesOutAgain() {
    PlacementNode first = separatePd(1, Map.of());
    StoreNode store = StoreNode.start(StoreConfig.defaults(
        StoreAddresses.of(HostPort.parse(address(10)), HostPort.parse(address(11))),
        Endpoint.parseList(address(1)),
        directory.resolve("a/store")));
    running.push(store);
    QuorateClient client = client(1);
    write(client);

    store.close();
    ServerNode joined = server("a", 10, "--add-placement-driver --join " + address(1));
    await().atMost(TIMEOUT).until(() -> joined.pendingStartup().isEmpty());
    complete(() -> client.placement().group().remove(1));
    write(client);
    first.close();
    MemberStatus member = client.placement().group().list().join().stream()
        .filter(each -> each.getMemberId() != 1)
        .findFirst()
        .orElseThrow();
    assertThat(member.getClientAddress()).isEqualTo(address(10));
    // The address of --join is no longer in use.
    joined.close();
    ServerNode server = server("a", 10, "--join " + address(1));
    write(client);

    separatePd(2, Map.of(2L, address(2), member.getMemberId(), member.getAddress()));
    complete(() -> client.placement().group().add(2));
    complete(() -> client.placement().group().remove(member.getMemberId()));
    await().atMost(TIMEOUT).until(() -> !server.summary().contains("placement driver"));
    write(client);
    server.close();
    assertThat(server("a", 10, "").summary())
        .startsWith("server with store " + store.identity().store() + " serves");
    write(client(10));
  }

  @Test
  void singleServerThatHasGrownCreatesNoSecondClusterWithoutItsData() throws Exception {
    ServerNode first = server("a", 10, "--replicas=1");
    server("b", 20, "--join http://" + address(11));
    QuorateClient client = client(20);
    write(client);

    first.close();
    Files.move(directory.resolve("a/pd-1"), directory.resolve("lost"));
    assertThatThrownBy(() -> server("a", 10, "")).hasMessageContaining("--rebuild");
    ServerNode rebuilt = server("a", 10, "--replicas=1 --rebuild=r1");
    RecoveryClient recovery = client.placement().recovery();
    ConditionFactory retrying = await().atMost(TIMEOUT).ignoreExceptions();
    retrying.until(
        () -> recovery.rebuild(RebuildRequest.getDefaultInstance()).join().getStoresCount() == 2);
    // The response to the request that finishes it may be lost.
    retrying.until(() -> recovery
        .rebuild(RebuildRequest.newBuilder().setFinish(true).build())
        .thenApply(RebuildResponse::getFinished)
        .exceptionally(failure -> failure.toString().contains("no rebuild is in progress"))
        .join());
    write(client);

    rebuilt.close();
    assertThatThrownBy(() -> server("empty", 10, "")).hasMessageContaining("existing cluster");
    stopAll();
    assertThatThrownBy(() -> server("empty", 10, "")).hasMessageContaining("existing cluster");
  }

  @Test
  void directoryOfEtcdIsLeftAlone() throws Exception {
    Files.createDirectories(directory.resolve("etcd/member/wal"));

    assertThatThrownBy(() -> server("etcd", 10, "")).hasMessageContaining("quorate migrate");
    assertThat(directory.resolve("etcd").toFile().list()).containsExactly("member");
  }

  private String address(long offset) {
    return "127.0.0.1:" + (basePort + offset);
  }

  private ServerNode server(String data, int offset, String options) {
    String line =
        "--memory=512MiB --data-dir=%s --listen-client-urls=http://%s --listen-peer-urls=http://%s %s"
            .formatted(directory.resolve(data), address(offset), address(offset + 1L), options);
    ServerNode node = ServerNode.start(
        ServerLines.parse(line, Map.of(), warning -> {}), new SimpleMeterRegistry(), Supplier::get);
    running.push(node);
    return node;
  }

  private PlacementNode separatePd(long id, Map<Long, String> peers) {
    PlacementNode node = PlacementNode.start(
        PlacementConfig.defaults(directory.resolve("pd" + id))
            .withMember(id, address(id), "", peers)
            .withRejoin(!peers.isEmpty()),
        new SimpleMeterRegistry());
    running.addLast(node);
    return node;
  }

  private QuorateClient client(int offset) {
    QuorateClient client = QuorateClient.connect(address(offset));
    running.push(client);
    return client;
  }

  private static void complete(Supplier<CompletableFuture<ChangeMemberResponse>> step) {
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> step.get().join().getDone());
  }

  /** Finds the last write, and makes one with a greater revision. */
  private void write(QuorateClient client) {
    ConditionFactory retrying = await().atMost(TIMEOUT).ignoreExceptions();
    assertThat(retrying
            .until(() -> client.get(KEY).join(), Objects::nonNull)
            .map(KeyValue::modRevision)
            .orElse(0L))
        .isGreaterThanOrEqualTo(revision);
    long next = retrying.until(() -> client.put(KEY, KEY).join().revision(), Objects::nonNull);
    assertThat(next).isGreaterThan(revision);
    revision = next;
  }
}

package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.cli.Quorate;
import io.quorate.cli.ServerLines;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.MembersClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.RecoveryClient;
import io.quorate.client.transport.Endpoint;
import io.quorate.concurrent.Termination;
import io.quorate.health.HealthQuestion;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.ServerMembers;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import io.quorate.server.ServerNode;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.store.placement.MessageFile;
import io.quorate.testing.FreeBase;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers in this JVM: how their placement drivers come and go, and share the ports with their
 * stores.
 */
class ServerPlacementIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port(80);
  private final Deque<AutoCloseable> running = new ConcurrentLinkedDeque<>();
  private MeterRegistry lastMetrics = new SimpleMeterRegistry();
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
    await().atMost(TIMEOUT).until(() -> voters(client.placement().group()).size() == 2);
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
    ServerNode first = server("a", 10, "--replicas=1 --name=a --quota-backend-bytes=123456");
    server("b", 20, "--name=b --join http://" + address(11));
    QuorateClient client = client(20);
    write(client);
    assertHealthOfTwoServers();
    assertThat(enableAuthentication(10))
        .as("the second server has no key")
        .contains("--cluster-key");

    assertThat(command(10, "settings set auto-compaction-retention=7d")).contains("168h");
    await()
        .atMost(TIMEOUT)
        .until(() -> new MessageFile<>("counters", ClusterCounters.parser())
            .read(directory.resolve("b/store"))
            .filter(kept -> kept.getSettings().getCommandedCount() > 0)
            .isPresent());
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
    assertThat(command(20, "settings list"))
        .containsPattern("auto-compaction-retention +command +168h");
    rebuilt.close();
    assertThatThrownBy(() -> server("empty", 10, "")).hasMessageContaining("existing cluster");
    stopAll();
    assertThatThrownBy(() -> server("empty", 10, "")).hasMessageContaining("existing cluster");
  }

  @Test
  void aDrainedServerKeepsItsVoteUntilAnUnnamedOneJoinsAndIsReached() {
    String single = "--replicas=1 --name=a --auto-compaction-retention=0";
    ServerNode first = server("a", 10, single);
    running.push(StoreNode.start(StoreConfig.defaults(
        StoreAddresses.of(HostPort.parse(address(30)), HostPort.parse(address(31))),
        Endpoint.parseList(address(11)),
        directory.resolve("separate"))));
    QuorateClient client = client(10);
    write(client);
    assertThat(quorate("store drain a", 10))
        .startsWith("1 ")
        .contains("RETIRED", "a must stay running");

    first.close();
    CompletableFuture<ServerNode> onlyPd = CompletableFuture.supplyAsync(
        () -> server("a", 10, single), work -> new Thread(work, "drained server").start());
    write(client);
    server("b", 20, "--join http://" + address(11));
    assertThat(onlyPd).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("retired");
    QuorateClient remaining = client(20);
    write(remaining);
    assertThat(command(20, "pd list")).contains("leader", "127.0.0.1-" + (basePort + 21));
    assertThat(remaining.placement().stores().join().getReplication().getMaxReplicas())
        .as("inherited")
        .isOne();

    ServerNode astray = server(
        "c", 40, "--initial-advertise-peer-urls=http://" + address(49) + " --join " + address(21));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(readiness(astray))
            .contains("no other server reaches this one at " + address(49)));
    assertThat(command(20, "pd resize 2")).contains("must be 1, 3, 5 or 7");
  }

  @Test
  void settingsStayWithTheClusterWhileItsOnlyServerMoves() {
    ServerNode first = server("a", 10, "--replicas=1 --name=a --auto-compaction-retention=0");
    QuorateClient client = client(10);
    write(client);
    assertThat(command(10, "settings set max-store-down-time=2h auth-token-ttl=1m"))
        .containsPattern("max-store-down-time +command +7200s");
    assertThat(command(10, "settings set max-replica=5"))
        .contains("no setting is named 'max-replica'");

    server("b", 20, "--name=b --max-store-down-time=1h --join http://" + address(11));
    assertThat(command(10, "store wait b")).contains("store 2 (b) holds no replica");
    await()
        .atMost(TIMEOUT)
        .until(
            () -> command(10, "status")
                .contains(
                    "server b has the option --max-store-down-time '3600s', but the cluster keeps '7200s'"));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(quorate("store drain a")).startsWith("0 ").contains("a may be switched off");
    }
    write(client);
    first.close();

    // The client was given only the address of the first server.
    write(client);
    assertThat(client.placement().stores().join().getReplication().getMaxReplicas())
        .isOne();
    assertThat(command(20, "safepoint show")).containsPattern("retention +off");
    assertThat(command(20, "settings unset max-store-down-time"))
        .containsPattern("max-store-down-time +option +3600s");
    assertThatThrownBy(() -> server("a", 10, "--name=a")).hasMessageContaining("retired");
    assertThat(directory.resolve("a").toFile().list()).noneMatch(name -> name.startsWith("pd-"));
  }

  @Test
  void serversMoveTogetherAndShrinkAndGrowTheirGroup() {
    startThree(10).parallelStream().forEach(ServerNode::close);
    startThree(50);
    QuorateClient client = client(50);
    write(client);

    assertThat(command(50, "pd remove m3")).doesNotContain("quorate:");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(command(50, "status")).contains("quorate pd resize 3"));
    assertThat(command(50, "pd resize 3")).contains("size of the PD group is 3");
    await()
        .atMost(TIMEOUT)
        .until(() -> command(50, "status").contains("survives  1 further failure"));
  }

  @Test
  void aRemovalThatStopsAfterItsFirstStepTakesOnlyTheNamedVote() {
    startThree(10);
    PlacementClient placement = client(10).placement();
    MembersClient group = placement.group();
    ConditionFactory retrying = await().atMost(TIMEOUT).ignoreExceptions();
    ListStoresResponse before =
        retrying.until(() -> placement.stores().join(), all -> all.getServersCount() == 3);
    // By its own choice, the leader would be the last to leave.
    long leader = before.getPlacementMembersList().stream()
        .filter(pd -> pd.getRole() == MemberStatus.Role.LEADER)
        .findFirst()
        .orElseThrow()
        .getMemberId();

    // The step has no effect if a server updates its record at the same time.
    retrying.until(
        () -> group.remove(leader).thenCompose(_ -> placement.stores()).join(),
        after -> after.getPlacementPlan().getSize() == 2);

    assertThat(retrying.until(() -> voters(group), all -> all.size() < 3))
        .extracting(MemberStatus::getMemberId)
        .hasSize(2)
        .doesNotContain(leader);
  }

  private static List<MemberStatus> voters(MembersClient group) {
    return group.list().join().stream().filter(ServerMembers::isVoter).toList();
  }

  /** Returns when they are ready. Their ports begin at the offset. */
  private List<ServerNode> startThree(int offset) {
    String members = IntStream.range(0, 3)
        .mapToObj(i -> "m" + (i + 1) + "=http://" + address(offset + 10L * i + 1))
        .collect(Collectors.joining(",", " --initial-cluster=", ""));
    List<CompletableFuture<ServerNode>> starting = IntStream.range(0, 3)
        .mapToObj(i -> CompletableFuture.supplyAsync(
            () -> server("m" + (i + 1), offset + 10 * i, "--name=m" + (i + 1) + members),
            work -> new Thread(work, "server " + i).start()))
        .toList();
    starting.forEach(each -> assertThat(each).succeedsWithin(TIMEOUT));
    List<ServerNode> servers = starting.stream().map(CompletableFuture::join).toList();
    servers.forEach(each -> await().atMost(TIMEOUT).until(() -> readiness(each).isEmpty()));
    return servers;
  }

  private static String readiness(ServerNode server) {
    return server.health().check(HealthQuestion.READY).join().problem(HealthQuestion.READY);
  }

  @Test
  void singleServerEnablesAuthenticationAndThenRequiresItsKey() {
    ServerNode single = server("a", 10, "");
    assertThat(callPeerPort()).isEqualTo(Status.Code.OK);

    assertThat(enableAuthentication(10))
        .containsIgnoringCase("enabled")
        .doesNotContain("--cluster-key");
    assertThat(callPeerPort()).isEqualTo(Status.Code.UNAUTHENTICATED);
    single.close();
    server("a", 10, "");
    assertThat(callPeerPort()).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(command(10, "put k v --user root:secret")).contains("OK");
  }

  private String enableAuthentication(int offset) {
    command(offset, "user add root:secret");
    command(offset, "user grant-role root root");
    return command(offset, "auth enable");
  }

  private String command(int offset, String line) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    Quorate.execute(out, out, (line + " --timeout 60s --pd " + address(offset)).split(" ", -1));
    return output.toString();
  }

  /** Sends a request of cluster processes without a key. */
  private Status.Code callPeerPort() {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(address(11)).usePlaintext().build();
    try {
      var _ = PlacementServiceGrpc.newBlockingStub(channel)
          .allocateIds(AllocateIdsRequest.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    } finally {
      channel.shutdownNow();
    }
  }

  /** The first server has the only replica and the only PD. */
  private void assertHealthOfTwoServers() {
    await().atMost(TIMEOUT).untilAsserted(() -> {
      assertThat(quorate("status")).startsWith("0").contains("survives  0 further failures");
      assertThat(lastMetrics.get("etcd.server.quota.backend").gauge().value()).isEqualTo(123456);
    });
    assertThat(quorate("server can-stop a")).startsWith("1 a must not stop");
    assertThat(quorate("server can-stop b")).startsWith("0 b can stop");
    assertThat(quorate("server can-stop c")).startsWith("2").contains("no member is named 'c'");
  }

  /** Returns the exit code and the output. */
  private String quorate(String command) {
    return quorate(command, 20);
  }

  private String quorate(String command, int offset) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return Quorate.execute(out, out, (command + " --pd " + address(offset)).split(" ", -1)) + " "
        + text;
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
    MeterRegistry metrics = new SimpleMeterRegistry();
    lastMetrics = metrics;
    ServerNode node =
        ServerNode.start(ServerLines.parse(line, Map.of(), warning -> {}), metrics, Supplier::get);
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

package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.cli.ServerLines;
import io.quorate.health.HealthQuestion;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.server.ServerNode;
import io.quorate.testing.FreeBase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes a cluster of servers through etcd's API. Joining and resetting replay the calls of
 * kubeadm (cmd/kubeadm/app/phases/etcd/local.go and util/etcd/etcd.go), with its timeout of each
 * call. No server listens at its advertised client URL, so they can only use peer URLs.
 */
class MemberApiIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long CALL_SECONDS = 2;

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();

  /** By the number of the machine, which gives the ports. */
  private final Map<Integer, ServerNode> running = new TreeMap<>();

  private final Map<Integer, ManagedChannel> channels = new HashMap<>();
  private int written;

  @AfterEach
  void stopAll() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    running.values().parallelStream().forEach(ServerNode::close);
  }

  @Test
  @Timeout(value = 8, unit = TimeUnit.MINUTES)
  void kubeadmGrowsAndShrinksAClusterWhoseServersMoveAndAreReplaced() {
    start(1, "m1", "m1", "--initial-cluster=m1=" + peerUrl(1));
    write(1);
    kubeadmJoin(2);
    kubeadmJoin(3);
    List<Member> three = members(1);
    assertThat(three).extracting(Member::getName).containsExactly("m1", "m2", "m3");
    assertThat(three)
        .extracting(member -> member.getClientURLs(0))
        .containsExactly(advertised(1), advertised(2), advertised(3));

    moveLeader(1, 3);
    stop(2);
    eventually(() -> assertThat(problem(1, HealthQuestion.CAN_STOP)).contains("no majority"));
    assertThatThrownBy(() -> remove(1, three.get(0).getID()))
        .hasMessage("UNAVAILABLE: etcdserver: unhealthy cluster");
    awaitReady(1);

    cluster(1)
        .memberUpdate(MemberUpdateRequest.newBuilder()
            .setID(three.get(1).getID())
            .addPeerURLs(peerUrl(4))
            .build());
    start(4, "m2", "m2", "");
    awaitReady(4);
    replaceDisk(three);
    respondWithoutMajority();
    kubeadmReset(4);
    kubeadmReset(3);
    assertThat(members(1)).extracting(Member::getName).containsExactly("m1");
    assertThatThrownBy(() -> remove(1, three.get(0).getID()))
        .hasMessageContaining("not enough started members");
    String listed = "--initial-cluster=m1=" + peerUrl(1) + ",m3=" + peerUrl(3);
    assertThatThrownBy(() -> start(3, "m3", "wiped", listed))
        .hasMessageContaining("permanently removed");
    assertThatThrownBy(() -> start(3, "m3", "wiped", listed + " --initial-cluster-token=staging"))
        .hasMessageContaining("--initial-cluster-token");
    assertThat(members(1)).extracting(Member::getName).containsExactly("m1");
    write(1);
  }

  private void kubeadmJoin(int machine) {
    running.keySet().forEach(each -> eventually(() -> status(each)));
    MemberAddRequest add = MemberAddRequest.newBuilder()
        .addPeerURLs(peerUrl(machine))
        .setIsLearner(true)
        .build();
    eventually(() -> {
      if (memberAt(machine).isEmpty()) {
        likeKubeadm(1).memberAdd(add);
      }
    });
    Member learner = memberAt(machine).orElseThrow();
    MemberPromoteRequest promote =
        MemberPromoteRequest.newBuilder().setID(learner.getID()).build();
    assertThat(learner.getName()).as("not started").isEmpty();
    assertThatThrownBy(() -> cluster(1).memberAdd(add))
        .hasMessageEndingWith("Peer URLs already exists");
    assertThatThrownBy(() -> cluster(1).memberPromote(promote))
        .hasMessageEndingWith("which is in sync with leader");

    String name = "m" + machine;
    start(machine, name, name, existing(members(1), name));
    write(machine);
    assertThat(status(machine).getIsLearner()).isTrue();
    assertThat(status(machine).getHeader().getMemberId()).isEqualTo(learner.getID());
    assertThatThrownBy(() -> endpointHealth(machine)).hasMessageContaining("not ready");
    eventually(() -> assertThat(problem(machine, HealthQuestion.READY)).contains("member promote"));
    eventually(() -> assertThat(problem(machine, HealthQuestion.CAN_STOP))
        .as("it has no vote")
        .isEmpty());

    eventually(() -> {
      if (memberAt(machine).orElseThrow().getIsLearner()) {
        likeKubeadm(1).memberPromote(promote);
      }
    });
    awaitReady(machine);
  }

  /** kubeadm removes the member, and stops it without waiting for anything else. */
  private void kubeadmReset(int machine) {
    long id = memberAt(machine).orElseThrow().getID();
    eventually(() -> {
      if (memberAt(machine).isPresent()) {
        likeKubeadm(machine)
            .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
      }
    });
    if (running.size() > 2) {
      assertThat(server(machine).failure())
          .succeedsWithin(TIMEOUT)
          .asString()
          .contains("permanently removed");
      assertThat(server(machine).isRemoved()).isTrue();
    }
    stop(machine);
    write(1);
  }

  private void moveLeader(int from, int to) {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder()
        .setTargetID(memberAt(to).orElseThrow().getID())
        .build();
    assertThat(status(to).getLeader()).isEqualTo(status(from).getHeader().getMemberId());
    assertThatThrownBy(() -> maintenance(to).moveLeader(request))
        .hasMessageEndingWith("etcdserver: not leader");
    assertThatThrownBy(() -> maintenance(from)
            .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(4711).build()))
        .hasMessageEndingWith("bad leader transferee");

    maintenance(from).moveLeader(request);
    assertThat(status(from).getLeader()).isEqualTo(request.getTargetID());
  }

  /** The server keeps its id, and another one may stop as soon as it is ready. */
  private void replaceDisk(List<Member> before) {
    String options = existing(members(1), "");
    stop(3);
    start(3, "m3", "empty", options);
    awaitReady(3);
    assertThat(members(3))
        .extracting(Member::getID)
        .containsExactlyElementsOf(before.stream().map(Member::getID).toList());
    assertThat(memberAt(4).orElseThrow().getName()).isEqualTo("m2");

    stop(1);
    write(3);
    start(1, "m1", "m1", "");
    awaitReady(1);
    stop(3);
    assertThatThrownBy(() -> start(3, "m3", "m3", options))
        .hasMessageContaining("has replaced this one");
  }

  private void respondWithoutMajority() {
    stop(4);
    eventually(() -> assertThat(maintenance(1)
            .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
            .status(StatusRequest.getDefaultInstance())
            .getErrorsList())
        .contains("etcdserver: no leader"));
    assertThat(members(1)).extracting(Member::getName).containsExactly("m1", "m2", "m3");
    start(4, "m2", "m2", "");
    start(3, "m3", "empty", "");
    List.of(1, 3, 4).forEach(this::awaitReady);
  }

  private static String existing(List<Member> members, String unstarted) {
    return members.stream()
        .map(member -> (member.getName().isEmpty() ? unstarted : member.getName()) + "="
            + member.getPeerURLs(0))
        .collect(
            Collectors.joining(",", "--initial-cluster-state=existing --initial-cluster=", ""));
  }

  private void start(int machine, String name, String data, String options) {
    String line =
        "--memory=512MiB --name=%s --data-dir=%s --listen-client-urls=%s --advertise-client-urls=%s --listen-peer-urls=%s %s"
            .formatted(
                name,
                directory.resolve(data),
                url(machine, 0),
                advertised(machine),
                peerUrl(machine),
                options);
    running.put(
        machine,
        ServerNode.start(
            ServerLines.parse(line, Map.of(), warning -> {}),
            new SimpleMeterRegistry(),
            Supplier::get));
  }

  private ServerNode server(int machine) {
    return Objects.requireNonNull(running.get(machine));
  }

  private void stop(int machine) {
    server(machine).close();
    running.remove(machine);
    Optional.ofNullable(channels.remove(machine)).ifPresent(ManagedChannel::shutdownNow);
  }

  private String problem(int machine, HealthQuestion question) {
    return server(machine).health().check(question).join().problem(question);
  }

  private void awaitReady(int machine) {
    eventually(() -> endpointHealth(machine));
    eventually(() -> assertThat(problem(machine, HealthQuestion.READY)).isEmpty());
  }

  private void endpointHealth(int machine) {
    kv(machine)
        .range(
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build());
  }

  /** Adds a key, and finds all earlier ones. */
  private void write(int machine) {
    ByteString key = ByteString.copyFromUtf8("k" + written++);
    eventually(() -> kv(machine).put(PutRequest.newBuilder().setKey(key).build()));
    RangeRequest all = RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setRangeEnd(ByteString.copyFromUtf8("l"))
        .build();
    assertThat(retried(() -> kv(machine).range(all)).getCount()).isEqualTo(written);
  }

  private void remove(int through, long id) {
    cluster(through).memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
  }

  private List<Member> members(int machine) {
    return retried(() -> cluster(machine).memberList(MemberListRequest.getDefaultInstance()))
        .getMembersList()
        .stream()
        .sorted(Comparator.comparing(Member::getName))
        .toList();
  }

  private Optional<Member> memberAt(int machine) {
    return members(1).stream()
        .filter(member -> member.getPeerURLs(0).equals(peerUrl(machine)))
        .findFirst();
  }

  private StatusResponse status(int machine) {
    return retried(() -> maintenance(machine).status(StatusRequest.getDefaultInstance()));
  }

  private static void eventually(ThrowingRunnable step) {
    await().atMost(TIMEOUT).pollInSameThread().ignoreExceptions().untilAsserted(step);
  }

  private static <T> T retried(Callable<T> call) {
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreExceptions()
        .until(call, Objects::nonNull);
  }

  private ClusterGrpc.ClusterBlockingStub cluster(int machine) {
    return ClusterGrpc.newBlockingStub(channel(machine));
  }

  private ClusterGrpc.ClusterBlockingStub likeKubeadm(int machine) {
    return cluster(machine).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance(int machine) {
    return MaintenanceGrpc.newBlockingStub(channel(machine));
  }

  private KVGrpc.KVBlockingStub kv(int machine) {
    return KVGrpc.newBlockingStub(channel(machine));
  }

  private ManagedChannel channel(int machine) {
    return channels.computeIfAbsent(
        machine,
        any -> NettyChannelBuilder.forAddress("127.0.0.1", basePort + 5 * machine)
            .usePlaintext()
            .build());
  }

  private String peerUrl(int machine) {
    return url(machine, 1);
  }

  private String advertised(int machine) {
    return url(machine, 2);
  }

  private String url(int machine, int offset) {
    return "http://127.0.0.1:" + (basePort + 5 * machine + offset);
  }
}

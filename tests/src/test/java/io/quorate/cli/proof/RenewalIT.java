package io.quorate.cli.proof;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.cli.ChildJvm;
import io.quorate.cli.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.ServerMembers;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces every machine of a cluster of processes under load, by the manual's commands. After each
 * step it kills a server. {@code -Dquorate.renewal.servers}, {@code .rounds}, {@code .zones} and
 * {@code .seed} select other clusters.
 */
@StartsProcesses
class RenewalIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int SERVERS = Integer.getInteger("quorate.renewal.servers", 3);
  private static final int ROUNDS = Integer.getInteger("quorate.renewal.rounds", 1);
  private static final int ZONES = Integer.getInteger("quorate.renewal.zones", 3);
  private static final long SEED = Long.getLong("quorate.renewal.seed", 1);

  private enum Way {
    REMOVE,
    DRAIN,
    DEATH
  }

  private record Machine(int number, int zone, String options) {
    String name() {
      return "m" + number;
    }
  }

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port(2 * SERVERS * (ROUNDS + 1) + 2);
  private final Random random = new Random(SEED);
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Integer, Process> running = new TreeMap<>();
  private final Queue<Bytes> acknowledged = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private int added = SERVERS;

  @AfterEach
  void stopAll() {
    writer.shutdownNow();
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
  }

  @Test
  void everyMachineIsReplacedAndAnyOneMayFailAfterEachStep() {
    // Only the founders have options for the settings of the cluster.
    String founding = IntStream.rangeClosed(1, SERVERS)
        .mapToObj(number -> "m" + number + "=http://" + address(number, 1))
        .collect(Collectors.joining(
            ",",
            "--max-store-down-time 30s --location-labels zone --auto-compaction-retention 0 --initial-cluster ",
            ""));
    IntStream.rangeClosed(1, SERVERS)
        .forEach(number -> add(new Machine(number, number % ZONES, founding)));
    awaitWhole();
    // With one replica for each server, no drain can end before it is undone.
    assertThat(quorate("settings set max-replicas=" + SERVERS)).startsWith("0 ");
    eventually(() -> assertThat(quorate("store list")).doesNotContainPattern("UP +\\S+ +\\S+ +0 "));
    assertThat(quorate("store drain m1"))
        .startsWith("1 ")
        .contains("cannot end: each region needs " + SERVERS);
    assertThat(quorate("store undrain m1")).startsWith("0 ");
    assertThat(quorate("settings set max-replicas=3")).startsWith("0 ");
    String settings = quorate("settings list");
    assertThat(quorate("region move-peer 1 m1 m1")).startsWith("4 ").contains(" (m1)");

    try (QuorateClient client = QuorateClient.connect(clientAddresses())) {
      var _ = writer.scheduleWithFixedDelay(() -> write(client), 0, 20, TimeUnit.MILLISECONDS);
      int step = random.nextInt(Way.values().length);
      for (int round = 0; round < ROUNDS; round++) {
        List<Machine> old = new ArrayList<>(machines);
        Collections.shuffle(old, random);
        for (Machine machine : old) {
          replace(machine, List.of(Way.values()).get(step++ % Way.values().length));
          requireGroup(client);
          assertThat(quorate("settings list")).isEqualTo(settings);
          failOne();
        }
      }
      writer.shutdown();
      assertThat(List.copyOf(acknowledged).stream()
              .filter(key -> client.get(key).join().isEmpty()))
          .as("lost writes")
          .isEmpty();
    }

    assertThat(quorate("store list")).contains("  " + machines.get(0).name() + "\n");
    if (SERVERS > 3) {
      String last = machines.get(machines.size() - 1).name();
      assertThat(quorate("store drain " + last))
          .startsWith("0 ")
          .contains(last + " may be switched off");
    }
    statusNamesTheDeadServers();
  }

  private void replace(Machine old, Way way) {
    if (way == Way.DEATH) {
      kill(old);
      machines.remove(old);
    }
    Machine successor = way == Way.DRAIN
        ? new Machine(++added, old.zone, "--join http://" + address(machines.get(0).number, 1))
        : addMember(++added, old.zone);
    add(successor);
    eventually(() -> assertThat(log(successor)).contains("; ready"));
    if (way == Way.DRAIN) {
      assertThat(quorate("store drain " + old.name() + " --wait"))
          .startsWith("0 ")
          .contains(old.name() + " may be switched off");
    } else if (way == Way.REMOVE) {
      eventually(() -> removeMember(old, successor));
    } else {
      eventually(() -> assertThat(quorate("pd list")).doesNotContain("  " + old.name() + "\n"));
      assertThat(quorate("store drain " + old.name() + " --wait")).startsWith("0 ");
    }
    machines.remove(old);
    kill(old);
  }

  /** Returns the machine with the options that etcd's member add prints. */
  private Machine addMember(int number, int zone) {
    ManagedChannel channel = ManagedChannelBuilder.forTarget(address(machines.get(0).number, 0))
        .usePlaintext()
        .build();
    try {
      ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channel);
      String url = "http://" + address(number, 1);
      eventually(() -> {
        if (cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
            .noneMatch(member -> member.getPeerURLsList().contains(url))) {
          var _ =
              cluster.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).build());
        }
      });
    } finally {
      channel.shutdownNow();
    }
    return new Machine(
        number,
        zone,
        IntStream.concat(machines.stream().mapToInt(Machine::number), IntStream.of(number))
            .mapToObj(each -> "m" + each + "=http://" + address(each, 1))
            .collect(Collectors.joining(
                ",", "--initial-cluster-state existing --initial-cluster ", "")));
  }

  private void removeMember(Machine old, Machine through) {
    ManagedChannel channel = ManagedChannelBuilder.forTarget(address(through.number, 0))
        .usePlaintext()
        .build();
    try {
      ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channel);
      cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
          .filter(member -> member.getName().equals(old.name()))
          .forEach(member -> cluster.memberRemove(
              MemberRemoveRequest.newBuilder().setID(member.getID()).build()));
    } finally {
      channel.shutdownNow();
    }
  }

  /** The command has ended, so the group must be complete without any wait. */
  private void requireGroup(QuorateClient client) {
    assertThat(client.placement().group().list().join())
        .filteredOn(ServerMembers::isVoter)
        .extracting(MemberStatus::getAddress)
        .containsExactlyInAnyOrderElementsOf(
            machines.stream().map(machine -> address(machine.number, 1)).toList());
    assertThat(client.placement().stores().join().getReplication().getLocationLabelsList())
        .containsExactly("zone");
  }

  private void failOne() {
    Machine victim = machines.get(random.nextInt(machines.size()));
    kill(victim);
    // The first write may have been acknowledged before the kill.
    int written = acknowledged.size() + 1;
    eventually(() -> assertThat(acknowledged).hasSizeGreaterThan(written));
    start(victim);
    awaitWhole();
  }

  private void statusNamesTheDeadServers() {
    List<Machine> dead = machines.subList(1, machines.size());
    dead.forEach(this::kill);
    eventually(() -> assertThat(quorate("status --timeout 3s"))
        .contains("up        " + machines.get(0).name() + " at ")
        .contains(dead.stream().map(each -> "down      " + each.name() + " at ").toList()));
    eventually(() -> assertThat(log(machines.get(0))).containsPattern("WARN.* is unreachable"));
  }

  private void write(QuorateClient client) {
    Bytes key = Bytes.utf8("k/" + acknowledged.size());
    if (client.put(key, key).handle((result, failure) -> failure == null).join()) {
      acknowledged.add(key);
    }
  }

  private void awaitWhole() {
    eventually(() -> assertThat(quorate("status"))
        .startsWith("0 ")
        .contains("survives  1 further failure")
        .doesNotContain("warning"));
  }

  private void add(Machine machine) {
    machines.add(machine);
    start(machine);
  }

  private void start(Machine machine) {
    String line = "server run --memory 512MiB --name " + machine.name() + " --data-dir "
        + directory.resolve(machine.name()) + " --labels zone=z" + machine.zone
        + " --listen-client-urls http://" + address(machine.number, 0)
        + " --listen-peer-urls http://" + address(machine.number, 1) + " " + machine.options;
    try {
      running.put(
          machine.number,
          new ProcessBuilder(ChildJvm.command(List.of(), List.of(line.split(" ", -1))))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile(machine).toFile()))
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void kill(Machine machine) {
    Objects.requireNonNull(running.get(machine.number))
        .destroyForcibly()
        .onExit()
        .join();
  }

  private Path logFile(Machine machine) {
    return directory.resolve(machine.name() + ".log");
  }

  private String log(Machine machine) throws IOException {
    return new String(Files.readAllBytes(logFile(machine)), UTF_8);
  }

  private String address(int machine, int offset) {
    return "127.0.0.1:" + (basePort + 2 * machine + offset);
  }

  private String clientAddresses() {
    return machines.stream()
        .map(machine -> address(machine.number, 0))
        .collect(Collectors.joining(","));
  }

  /** Returns the exit code and the output. */
  private String quorate(String command) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return Quorate.execute(out, out, (command + " --pd " + clientAddresses()).split(" ", -1)) + " "
        + text;
  }

  private static void eventually(ThrowingRunnable step) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .ignoreExceptions()
        .untilAsserted(step);
  }
}

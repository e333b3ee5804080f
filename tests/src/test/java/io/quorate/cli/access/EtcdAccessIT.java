package io.quorate.cli.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.Status;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.cli.Launcher;
import io.quorate.cli.access.DrawnSettings.Start;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.testing.EtcdProcess;
import io.quorate.testing.FreeBase;
import io.quorate.testing.SeedBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts etcd and Quorate with the same drawn settings, and probes their ports with certificates of
 * many shapes. Both must refuse the same callers and name the same users.
 *
 * <p>The properties {@code quorate.access.servers} and {@code quorate.access.processes} take seeds
 * such as {@code 1-20,33}, and {@code quorate.access.launcher} takes the launcher of another build.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@StartsProcesses
class EtcdAccessIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String LAUNCHER = System.getProperty(
      "quorate.access.launcher", Path.of("..", "quorate").toAbsolutePath().toString());

  private static final String USERS = """
      user add root --no-password
      role add root
      user grant-role root root
      user add alice --no-password
      role add reader
      role grant-permission reader read a
      user grant-role alice reader
      auth enable
      """;

  @TempDir
  private Path directory;

  private final Map<Path, Process> running = new LinkedHashMap<>();

  static LongStream servers() {
    return seeds(System.getProperty("quorate.access.servers", Long.toString(SeedBase.plus(4))));
  }

  static LongStream processes() {
    return seeds(System.getProperty("quorate.access.processes", Long.toString(SeedBase.plus(1))));
  }

  private static LongStream seeds(String ranges) {
    return Stream.of(ranges.split(",", -1))
        .map(range -> range.split("-", 2))
        .flatMapToLong(ends ->
            LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
    running.clear();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("servers")
  void serverAdmitsTheSameCallersAsEtcd(long seed) throws Exception {
    DrawnSettings settings = new DrawnSettings(seed, directory, FreeBase.port());
    Map<String, String> expected = ofEtcd(settings);
    Path data = directory.resolve("server");
    Path log = start(
        "server", List.of(LAUNCHER, "server", "run"), settings.start(data, /* etcd= */ false));
    if (!becomesReady(log, "; ready")) {
      assertThat(settings.hasUnsupported()).as("%s: %s", settings, text(log)).isTrue();
      assertThat(text(log))
          .containsPattern("(?i)" + DrawnSettings.UNSUPPORTED + ".* is not supported: ");
      return;
    }
    Map<String, String> found = observe(settings);
    assertThat(differences(expected, found, data))
        .as("seed %d: %s", seed, settings)
        .isEmpty();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("processes")
  void separateProcessesAdmitTheSameCallersAsEtcd(long seed) throws Exception {
    DrawnSettings settings = new DrawnSettings(seed, directory, FreeBase.port());
    Map<String, String> ofEtcd = ofEtcd(settings);
    Path data = directory.resolve("processes");
    Path key = Files.writeString(directory.resolve("cluster.key"), "0123456789".repeat(4));
    int pd = settings.base + 4;
    int gateway = settings.base + 5;
    startProcesses(settings, data, key, pd, gateway);
    addUsers(settings);
    Map<String, String> expected = new TreeMap<>();
    Map<String, String> found = new TreeMap<>();
    for (Caller caller : callers(settings)) {
      String user = ofEtcd.getOrDefault("client port, " + caller.name(), "");
      String peer = ofEtcd.getOrDefault("peer port, " + caller.name(), "");
      String[][] probes = {
        {"store", user, caller.user(settings.base)},
        {"gateway", user, caller.user(gateway)},
        {"peer port", peer, verdict(caller.isAccepted(settings.base + 1))},
        {
          "client of PD",
          verdict(!user.equals(Caller.REFUSED)),
          verdict(caller.connect(pd, EtcdAccessIT::isClient))
        },
        {"peer of PD", peer, verdict(caller.connect(pd, channel -> isPeer(channel, key)))}
      };
      for (String[] probe : probes) {
        expected.put(probe[0] + ", " + caller.name(), probe[1]);
        found.put(probe[0] + ", " + caller.name(), probe[2]);
      }
    }
    assertThat(differences(expected, found, data))
        .as("seed %d: %s", seed, settings)
        .isEmpty();
  }

  private void startProcesses(DrawnSettings settings, Path data, Path key, int pd, int gateway)
      throws IOException {
    List<String> shared = new ArrayList<>(settings.tlsFlags());
    shared.add("--cluster-key=" + key);
    String at = "=127.0.0.1:";
    for (List<String> own : List.of(
        List.of("pd", "run", "--listen" + at + pd, "--data-dir=" + data.resolve("pd")),
        List.of(
            "store",
            "run",
            "--pd" + at + pd,
            "--listen" + at + settings.base,
            "--peer-listen" + at + (settings.base + 1),
            "--data-dir=" + data.resolve("store")),
        List.of("gateway", "run", "--pd" + at + pd, "--listen" + at + gateway))) {
      start(
          own.get(0),
          Stream.concat(Stream.of(LAUNCHER), own.stream()).toList(),
          new Start(shared, Map.of()));
    }
    for (Path log : running.keySet()) {
      assertThat(becomesReady(log, "; ready")).as("%s: %s", settings, text(log)).isTrue();
    }
  }

  private static boolean isClient(Channel pd) {
    Status status = Caller.statusOf(() -> PlacementServiceGrpc.newBlockingStub(pd)
        .listStores(ListStoresRequest.getDefaultInstance()));
    return List.of(Status.Code.OK, Status.Code.PERMISSION_DENIED, Status.Code.INVALID_ARGUMENT)
        .contains(status.getCode());
  }

  /** The caller has the cluster key, so only its certificate decides. */
  private static boolean isPeer(Channel pd, Path key) {
    var stub = PlacementServiceGrpc.newBlockingStub(pd)
        .withInterceptors(Callers.asSystem(ClusterKey.read(key)));
    return await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(
            () -> Caller.statusOf(() ->
                stub.allocateIds(AllocateIdsRequest.newBuilder().setCount(1).build())),
            status -> !String.valueOf(status.getDescription()).contains("being resolved"))
        .isOk();
  }

  private Map<String, String> ofEtcd(DrawnSettings settings) throws Exception {
    String program = EtcdProcess.installed().orElseThrow().toString();
    Path log = start(
        "etcd", List.of(program), settings.start(directory.resolve("etcd"), /* etcd= */ true));
    assertThat(becomesReady(log, "serving client "))
        .as("%s: %s", settings, text(log))
        .isTrue();
    Map<String, String> observed = observe(settings);
    stopAll();
    assertThat(observed)
        .as("the probes can tell callers apart")
        .containsEntry("peer port, peers/ordinary", verdict(true))
        .containsEntry("peer port, peers/expired", verdict(false));
    assertThat(observed.get("client port, clients/ordinary")).isIn("alice", "no user");
    return observed;
  }

  private Map<String, String> observe(DrawnSettings settings) throws Exception {
    addUsers(settings);
    Map<String, String> observed = new TreeMap<>();
    for (Caller caller : callers(settings)) {
      observed.put("client port, " + caller.name(), caller.user(settings.base));
      observed.put("peer port, " + caller.name(), verdict(caller.isAccepted(settings.base + 1)));
    }
    for (Caller caller : List.of(
        Caller.ANONYMOUS, settings.clients.caller("ordinary"), settings.peers.caller("ordinary"))) {
      observed.put("JSON, " + caller.name(), caller.json(settings.base));
    }
    observed.put("second metrics URL", verdict(listens(settings.base + 3)));
    return observed;
  }

  private static List<Caller> callers(DrawnSettings settings) {
    return Stream.of(
            List.of(Caller.ANONYMOUS), settings.clients.callers(), settings.peers.callers())
        .flatMap(List::stream)
        .toList();
  }

  private static String verdict(boolean accepted) {
    return accepted ? "accepted" : Caller.REFUSED;
  }

  private static boolean listens(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (ConnectException e) {
      return false;
    }
  }

  private void addUsers(DrawnSettings settings) throws Exception {
    for (String command : ("put a 1\n" + USERS).lines().toList()) {
      Process etcdctl = new ProcessBuilder(("etcdctl --endpoints=https://127.0.0.1:" + settings.base
                  + " --cacert=ca.crt --cert=root.crt --key=leaf.key --dial-timeout=60s --command-timeout=60s "
                  + command)
              .split(" ", -1))
          .directory(settings.clients.file("").toFile())
          .redirectErrorStream(true)
          .start();
      String output = new String(etcdctl.getInputStream().readAllBytes(), UTF_8);
      assertThat(etcdctl.waitFor() == 0 || output.contains("role name already exists"))
          .as("%s: %s: %s", settings, command, output)
          .isTrue();
    }
  }

  private static List<String> differences(
      Map<String, String> expected, Map<String, String> found, Path data) throws IOException {
    List<String> differences = new ArrayList<>();
    expected.forEach((probe, ofEtcd) -> {
      if (!ofEtcd.equals(found.get(probe))) {
        differences.add("\n" + probe + ": " + found.get(probe) + ", in etcd " + ofEtcd);
      }
    });
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        String permissions = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        if (!permissions.endsWith("------")) {
          differences.add("\n" + data.getParent().relativize(file) + ": " + permissions);
          break;
        }
      }
    }
    return differences;
  }

  /** Starts a process with the most permissive umask, and returns its log. */
  private Path start(String name, List<String> command, Start settings) throws IOException {
    List<String> line = new ArrayList<>(List.of("sh", "-c", "umask 0; exec \"$@\"", "sh"));
    line.addAll(command);
    line.addAll(settings.arguments());
    Path log = directory.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(variable -> variable.matches("(ETCD|QUORATE)_.*|JAVA_TOOL_OPTIONS"));
    builder.environment().putAll(settings.environment());
    builder.environment().put("QUORATE_MEMORY", "512MiB");
    builder.environment().putAll(Launcher.quickStart());
    running.put(log, builder.start());
    return log;
  }

  /** Returns false if the process ends instead. */
  private boolean becomesReady(Path log, String sign) throws IOException {
    Process process = Objects.requireNonNull(running.get(log));
    await().atMost(TIMEOUT).until(() -> !process.isAlive() || text(log).contains(sign));
    return text(log).contains(sign);
  }

  private static String text(Path log) throws IOException {
    return new String(Files.readAllBytes(log), UTF_8);
  }
}

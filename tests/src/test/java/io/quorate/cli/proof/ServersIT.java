package io.quorate.cli.proof;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.quorate.cli.Launcher;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.RegionListing;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.KeyRange;
import io.quorate.model.LostAddress;
import io.quorate.proto.DescribeServerRequest;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerDiscoveryGrpc;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes of {@code quorate server run}, started from etcd's settings. Clients and peers
 * have different authorities.
 */
@StartsProcesses
class ServersIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Pattern LEADS = Pattern.compile("quorate_pd_leading(\\{.*})? 1(\\.0)?");

  /** The flags of kubeadm's etcd pod. */
  private static final String KUBEADM = """
      --advertise-client-urls=https://CLIENT
      --cert-file=DIR/clients/server.pem
      --client-cert-auth=true
      --cluster-key=DIR/cluster-key
      --data-dir=DIR/NAME
      --experimental-initial-corrupt-check=true
      --experimental-watch-progress-notify-interval=5s
      --feature-gates=InitialCorruptCheck=true
      --initial-advertise-peer-urls=https://PEER
      --key-file=DIR/clients/server-key.pem
      --listen-client-urls=https://LOCAL,https://CLIENT
      --listen-metrics-urls=http://METRICS
      --listen-peer-urls=https://PEER
      --name=NAME
      --peer-cert-file=DIR/peers/peer.pem
      --peer-client-cert-auth=true
      --peer-key-file=DIR/peers/peer-key.pem
      --peer-trusted-ca-file=DIR/peers/ca.pem
      --snapshot-count=10000
      --trusted-ca-file=DIR/clients/ca.pem
      """;

  private static final String KEY = "0123456789abcdef".repeat(4);

  private enum Port {
    CLIENT,
    PEER,
    METRICS,
    LOCAL
  }

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();
  private final Map<Integer, Process> running = new ConcurrentHashMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void threeServersGrowToFourAndTheFirstIsReplaced() throws Exception {
    TestAuthority clients = new TestAuthority(directory.resolve("clients"));
    clients.sign("server");
    clients.sign("root");
    new TestAuthority(directory.resolve("peers")).sign("peer");
    Files.writeString(directory.resolve("cluster-key"), KEY);
    String three = IntStream.rangeClosed(1, 3)
        .mapToObj(server -> "m" + server + "=https://" + address(server, Port.PEER))
        .collect(Collectors.joining(",", "--initial-cluster=", ""));

    start(1, flags(1, three), Map.of());
    start(2, flags(2, three), Map.of());
    start(
        3,
        List.of("--cluster-key=" + directory.resolve("cluster-key")),
        asVariables(flags(3, three)));
    awaitReady(1, 2, 3);
    assertThat(logs())
        .contains("--snapshot-count has no effect", "ETCD_SNAPSHOT_COUNT has no effect");
    assertThat(page(1, "/livez")).contains("true");
    assertThat(page(1, "/metrics")).contains("quorate_raft_groups", "quorate_pd_raft_groups");
    awaitOutput("root", "OK", 1, "put before 1");
    awaitOutput("root", "created|already exists", 2, "user add root --no-password");
    awaitOutput("root", "granted", 2, "user grant-role root root");
    awaitOutput("root", "Authentication Enabled", 2, "auth enable");
    awaitOutput("server", "permission denied|user name|invalid auth", 3, "get before");
    assertKeyIsNotSent();
    killPlacementLeader(three);

    start(4, flags(4, "--join=https://" + address(2, Port.PEER)), Map.of());
    kill(1);
    Files.move(directory.resolve("m1"), directory.resolve("lost"));
    start(1, flags(1, three), Map.of());
    awaitReady(4, 1);
    awaitOutput("root", "OK", 4, "put between 2");
    awaitReplacement();

    // PD now needs the vote of the replaced server, and the region that of a new replica.
    kill(2);
    awaitOutput("root", "OK", 1, "put beyond 3");
    awaitOutput("root", "before\n1\nbetween\n2\nbeyond\n3", 4, "get be --prefix");
  }

  /**
   * The dead leader has told the others that they can stop. That must not count under its
   * successor.
   */
  private void killPlacementLeader(String cluster) throws IOException {
    for (int server : running.keySet()) {
      eventually(() -> assertThat(page(server, "/can-stop")).contains("true"));
    }
    int leader = await().atMost(TIMEOUT).until(this::placementLeader, server -> server != 0);
    int other = leader % 3 + 1;

    kill(leader);
    // Without pauses, so that a request waits during the election.
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> page(other, "/can-stop"), response -> {
          assertThat(response).doesNotContain("true");
          return response.contains("no majority");
        });

    start(leader, flags(leader, cluster), Map.of());
    awaitReady(1, 2, 3);
  }

  /** Returns 0 if no running server leads PD. */
  private int placementLeader() throws IOException {
    for (int server : running.keySet()) {
      if (page(server, "/metrics").lines().anyMatch(LEADS.asMatchPredicate())) {
        return server;
      }
    }
    return 0;
  }

  private TransportConfig tls(String authority, String name) {
    return TransportConfig.defaults()
        .withTls(new TlsConfig(
            Optional.of(directory.resolve(authority + "/ca.pem")),
            Optional.of(new TlsConfig.Identity(
                directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem")))));
  }

  private String describe(TransportConfig transport, Port port) {
    try (ChannelFactory channels =
        new ChannelFactory(transport.withKeepAlive(Duration.ZERO), "test")) {
      return ServerDiscoveryGrpc.newBlockingStub(
              channels.open(Endpoint.parse(address(2, port))).channel())
          .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .describe(DescribeServerRequest.getDefaultInstance())
          .toString();
    }
  }

  private void assertKeyIsNotSent() {
    assertThat(describe(tls("peers", "peers/peer"), Port.PEER)).contains("m2").doesNotContain(KEY);
    assertThatThrownBy(() -> describe(tls("peers", "clients/root"), Port.PEER))
        .isInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(() -> describe(tls("clients", "clients/root"), Port.CLIENT))
        .hasMessageContaining("UNIMPLEMENTED");
  }

  /** The SDK knows only the client port of the server without a placement driver. */
  private void awaitReplacement() {
    try (QuorateClient client = QuorateClient.open(
        ClientConfig.of(address(4, Port.CLIENT)).withTransport(tls("clients", "clients/root")))) {
      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
        assertThat(client.placement().group().list().join())
            .allMatch(MemberStatus::getUp)
            .extracting(MemberStatus::getMemberId)
            .hasSize(3)
            .contains(2L, 3L)
            .doesNotContain(1L);
        RegionListing listing = client.placement().lookup(KeyRange.ALL, 0).join();
        assertThat(listing.stores())
            .hasSizeGreaterThanOrEqualTo(3)
            .noneMatch(store -> LostAddress.isLost(store.clientAddress()));
      });
    }
  }

  private String address(int server, Port port) {
    return "127.0.0.1:" + (basePort + 5 * server + List.of(Port.values()).indexOf(port));
  }

  private List<String> flags(int server, String cluster) {
    String text = KUBEADM;
    for (Port port : Port.values()) {
      text = text.replace(port.name(), address(server, port));
    }
    return (text.replace("NAME", "m" + server).replace("DIR", directory.toString()) + cluster)
        .lines()
        .toList();
  }

  private static Map<String, String> asVariables(List<String> flags) {
    return flags.stream()
        .filter(flag -> !flag.startsWith("--cluster-key"))
        .map(flag -> flag.substring(2).split("=", 2))
        .collect(Collectors.toMap(
            flag -> "ETCD_" + flag[0].toUpperCase(Locale.ROOT).replace('-', '_'), flag -> flag[1]));
  }

  private void start(int server, List<String> flags, Map<String, String> variables)
      throws IOException {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("QUORATE_MEMORY", "512MiB");
    environment.putAll(Launcher.quickStart());
    running.put(
        server,
        Launcher.start(
            environment,
            Stream.concat(Stream.of("server", "run"), flags.stream()).toList(),
            directory.resolve("servers.log")));
  }

  private void kill(int server) {
    Objects.requireNonNull(running.remove(server)).destroyForcibly().onExit().join();
  }

  private String logs() throws IOException {
    return new String(Files.readAllBytes(directory.resolve("servers.log")), UTF_8);
  }

  private void eventually(ThrowingRunnable assertion) throws IOException {
    try {
      await()
          .atMost(TIMEOUT)
          .failFast(() -> !running.values().stream().allMatch(Process::isAlive))
          .ignoreExceptions()
          .untilAsserted(assertion);
    } catch (RuntimeException e) {
      throw new AssertionError(logs(), e);
    }
  }

  private void awaitReady(int... servers) throws IOException {
    for (int server : servers) {
      eventually(() -> assertThat(page(server, "/readyz")).contains("true"));
    }
  }

  private String page(int server, String path) throws IOException {
    HttpURLConnection http = (HttpURLConnection)
        URI.create("http://" + address(server, Port.METRICS) + path).toURL().openConnection();
    try (InputStream in = http.getResponseCode() == HttpURLConnection.HTTP_OK
        ? http.getInputStream()
        : http.getErrorStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /**
   * Repeats a command of etcdctl, with the certificate of the user, until its output contains the
   * pattern.
   */
  private void awaitOutput(String user, String pattern, int server, String command)
      throws IOException {
    List<String> line = new ArrayList<>(List.of(
        "etcdctl",
        "--endpoints=https://" + address(server, Port.LOCAL),
        "--cacert=ca.pem",
        "--cert=" + user + ".pem",
        "--key=" + user + "-key.pem"));
    line.addAll(List.of(command.split(" ", -1)));
    ProcessBuilder etcdctl = new ProcessBuilder(line)
        .directory(directory.resolve("clients").toFile())
        .redirectErrorStream(true);
    eventually(() -> assertThat(new String(etcdctl.start().getInputStream().readAllBytes(), UTF_8))
        .containsPattern(pattern));
  }
}

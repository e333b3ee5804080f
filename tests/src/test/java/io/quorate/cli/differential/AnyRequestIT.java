package io.quorate.cli.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.cli.Launcher;
import io.quorate.cli.differential.ServerPair.Finding;
import io.quorate.concurrent.TokenBucket;
import io.quorate.testing.EtcdProcess;
import io.quorate.testing.FreeBase;
import io.quorate.testing.RawHttp;
import io.quorate.testing.SeedBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends drawn calls of all of etcd's methods to etcd and to a cluster with five regions, by gRPC,
 * JSON and WebSocket, as root, as a limited user and without a login. Status, error text, responses
 * and resulting data must agree, except as {@link Differences} lists.
 *
 * <p>Each round starts from the same state and has a seed of its own. Properties, all with the
 * prefix {@code quorate.differential.}: {@code seconds}, the first {@code seed}, the {@code rate}
 * of calls per second, a pattern for the {@code methods}, and the {@code launcher} of another
 * build.
 */
@StartsProcesses
class AnyRequestIT {
  private static final String PROPERTY = "quorate.differential.";
  private static final int CALLS_OF_ROUND = 300;
  private static final int CALLS_MIN = 100;

  @TempDir
  private Path directory;

  private final TokenBucket pace = new TokenBucket(Integer.getInteger(PROPERTY + "rate", 25), 50);

  /** The first finding of each kind. */
  private final Map<String, String> findings = new LinkedHashMap<>();

  private final Map<String, Integer> callsByStatus = new TreeMap<>();

  @Test
  void getsTheSameResponseAsFromEtcd() throws Exception {
    Optional<Path> program = EtcdProcess.installed();
    assumeTrue(
        program.filter(AnyRequestIT::isRecent).isPresent(),
        "no etcd 3.5 or later: run build/etcd fetch");
    boolean grpcOnly;
    int port = FreeBase.port();
    Process cluster = startCluster(port);
    try (EtcdProcess etcd = EtcdProcess.start(
        program.get(),
        directory,
        List.of(port + 6, port + 7),
        "--bcrypt-cost=4",
        "--auth-token-ttl=86400",
        "--unsafe-no-fsync")) {
      grpcOnly = !hasNewGateway(etcd);
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> !cluster.isAlive() || log().contains("; ready"));
      assertThat(cluster.isAlive()).as(log()).isTrue();
      try (ServerPair servers = new ServerPair(etcd.address(), "127.0.0.1:" + port)) {
        run(servers, grpcOnly);
      }
    } finally {
      cluster.destroyForcibly().onExit().join();
      System.out.println("calls by status: " + callsByStatus);
    }
    assertThat(findings.values()).isEmpty();
    assertThat(callsByStatus).containsKeys("OK", "INVALID_ARGUMENT");
    assumeFalse(
        grpcOnly, "gRPC agrees, but JSON was not compared: this etcd has an older JSON gateway");
  }

  private static boolean isRecent(Path program) {
    return !EtcdProcess.version(program).matches("(2|3\\.[0-4])\\..*");
  }

  /** Debian builds etcd 3.5 with the JSON gateway of 3.6, which accepts base64 without padding. */
  private static boolean hasNewGateway(EtcdProcess etcd) throws IOException {

    try (RawHttp unpadded =
        RawHttp.send(etcd.address(), "POST", "/v3/kv/range", Map.of(), "{\"key\":\"YQ\"}")) {
      return unpadded.status() == 200;
    }
  }

  private Process startCluster(int port) throws IOException {
    Path key = Files.writeString(directory.resolve("cluster.key"), "0123456789".repeat(4));
    ProcessBuilder builder = new ProcessBuilder(
            System.getProperty(PROPERTY + "launcher", Path.of("..", "quorate").toString()),
            "dev",
            "--port=" + port,
            "--data-dir=" + directory.resolve("cluster"),
            "--cluster-key=" + key,
            "--split-keys=" + DrawnCalls.SPLIT_KEYS,
            "--console=false",
            "--memory=1GiB")
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("cluster.log").toFile());
    if (System.getProperty(PROPERTY + "launcher") == null) {
      builder.environment().putAll(Launcher.quickStart());
    }
    return builder.start();
  }

  private String log() throws IOException {
    return new String(Files.readAllBytes(directory.resolve("cluster.log")), UTF_8);
  }

  private void run(ServerPair servers, boolean grpcOnly) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong(PROPERTY + "seconds", 60));
    long seed = Long.getLong(PROPERTY + "seed", SeedBase.plus(1));
    do {
      DrawnCalls calls = new DrawnCalls(seed, servers.reset(), grpcOnly);
      for (int step = 0; step < CALLS_OF_ROUND && servers.canContinue() && !isOver(end); step++) {
        compare(servers, calls, seed, step);
        TimeUnit.NANOSECONDS.sleep(pace.reserve(1, System.nanoTime()));
      }
      seed++;
    } while (!isOver(end));
    System.out.println("next seed: " + seed);
  }

  /** On a slow machine the test takes longer than its time, so that it still compares something. */
  private boolean isOver(long end) {
    int calls = callsByStatus.values().stream().mapToInt(Integer::intValue).sum();
    return System.nanoTime() - end >= 0 && (calls >= CALLS_MIN || !findings.isEmpty());
  }

  private void compare(ServerPair servers, DrawnCalls calls, long seed, int step) {
    Call call = calls.next();
    try {
      servers
          .compare(call)
          .ifPresent(outcome -> callsByStatus.merge(outcome.code.name(), 1, Integer::sum));
      for (String page : calls.pages()) {
        servers.comparePage(page);
      }
    } catch (Finding finding) {
      String text = String.format(
          Locale.ROOT,
          "FINDING %s\n  seed %d, step %d: %s",
          finding.getMessage(),
          seed,
          step,
          Finding.cut(call));
      if (findings.putIfAbsent(finding.kind, text) == null) {
        System.out.println(text);
      }
    }
  }
}

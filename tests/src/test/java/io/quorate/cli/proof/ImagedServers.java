package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.cli.Quorate;
import io.quorate.cli.ServerLines;
import io.quorate.file.Directories;
import io.quorate.file.OwnerOnly;
import io.quorate.health.HealthQuestion;
import io.quorate.server.ServerConfig;
import io.quorate.server.ServerNode;
import io.quorate.testing.FreeBase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Servers in this JVM, whose directories can be copied as a crash would leave them. Server n is
 * named mn.
 */
final class ImagedServers implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("quorate.recovery.timeout", 180));

  record Ended(int exitCode, String out, String err) {}

  private record Started(Thread thread, CompletableFuture<ServerNode> node) {}

  private final Path root;
  private final int basePort = FreeBase.port();
  private final Map<Integer, Started> running = new TreeMap<>();
  private int images;

  ImagedServers(Path root) {
    this.root = root;
  }

  static ConditionFactory eventually() {
    return await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250));
  }

  Path directory(int server) {
    return root.resolve("m" + server);
  }

  String address(int server) {
    return "127.0.0.1:" + (basePort + 2 * server);
  }

  String peerUrl(int server) {
    return "http://127.0.0.1:" + (basePort + 2 * server + 1);
  }

  String addresses() {
    return running.keySet().stream().map(this::address).collect(Collectors.joining(","));
  }

  String initialCluster(Set<Integer> servers) {
    return servers.stream()
        .map(server -> "m" + server + "=" + peerUrl(server))
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  Set<Integer> running() {
    return new TreeSet<>(running.keySet());
  }

  /** Does not wait: the server may need the others. */
  void start(int server, String options) {
    ServerConfig config = ServerLines.parse(
        String.format(
            Locale.ROOT,
            "--memory=512MiB --disk-reserve=0 --wal-bypass-after=0 --shutdown-timeout=1s --name=m%d --data-dir=%s --listen-client-urls=http://%s --listen-peer-urls=%s %s",
            server,
            directory(server),
            address(server),
            peerUrl(server),
            options),
        Map.of(),
        warning -> {});
    CompletableFuture<ServerNode> node = new CompletableFuture<>();
    Thread thread = new Thread(
        () -> {
          try {
            node.complete(ServerNode.start(config, new SimpleMeterRegistry(), Supplier::get));
          } catch (RuntimeException e) {
            node.completeExceptionally(e);
          }
        },
        "start-m" + server);
    thread.setDaemon(true);
    thread.start();
    running.put(server, new Started(thread, node));
  }

  /** Fails with the message of a server that is refused. */
  void awaitStarted() {
    eventually()
        .alias("the servers start")
        .until(() -> running.values().stream()
            .filter(server -> server.node().getNow(null) == null)
            .toList()
            .isEmpty());
  }

  void awaitReady() {
    awaitStarted();
    running.forEach((number, server) -> eventually()
        .untilAsserted(() -> assertThat(server
                .node()
                .join()
                .health()
                .check(HealthQuestion.READY)
                .join()
                .problem(HealthQuestion.READY))
            .as("m%d", number)
            .isEmpty()));
  }

  void stop(int server) {
    stop(Objects.requireNonNull(running.remove(server)));
  }

  private static void stop(Started server) {
    server.thread().interrupt();
    eventually().alias("the start ends").until(server.node()::isDone);
    var _ = server.node().thenAccept(ServerNode::close);
  }

  Ended quorate(String line) {
    return offline(line + " --pd " + addresses());
  }

  /** Repeats a command until it succeeds. */
  void must(String line) {
    eventually().untilAsserted(() -> {
      Ended ended = quorate(line);
      assertThat(ended.exitCode()).as("%s: %s", line, ended).isZero();
    });
  }

  static Ended offline(String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = Quorate.execute(
        new PrintWriter(out, true), new PrintWriter(err, true), line.split(" ", -1));
    return new Ended(exitCode, out.toString(), err.toString());
  }

  /** Copies the changed files of a running server until none has changed during a round. */
  Path image(int server) {
    Path image = root.resolve("image-" + images++);
    mirror(directory(server), image);
    return image;
  }

  void restore(int server, Path image) {
    Directories.delete(directory(server));
    mirror(image, directory(server));
  }

  static void mirror(Path from, Path to) {
    Map<Path, String> copied = new TreeMap<>();
    eventually()
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptionsMatching(deleted ->
            deleted instanceof NoSuchFileException || deleted instanceof UncheckedIOException)
        .until(() -> {
          Map<Path, String> now = versions(from);
          if (now.equals(copied)) {
            return true;
          }
          for (Path file : List.copyOf(copied.keySet())) {
            if (!Objects.equals(now.get(file), copied.get(file))) {
              Files.delete(to.resolve(file));
              copied.remove(file);
            }
          }
          for (Map.Entry<Path, String> file : now.entrySet()) {
            if (!copied.containsKey(file.getKey())) {
              Path target = to.resolve(file.getKey());
              OwnerOnly.createDirectories(Objects.requireNonNull(target.getParent()));
              Files.copy(from.resolve(file.getKey()), target);
              copied.put(file.getKey(), file.getValue());
            }
          }
          return false;
        });
  }

  private static Map<Path, String> versions(Path directory) throws IOException {
    Map<Path, String> versions = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        versions.put(
            directory.relativize(file), Files.size(file) + " " + Files.getLastModifiedTime(file));
      }
    }
    return versions;
  }

  void stopAll() {
    running.values().stream()
        .map(server ->
            CompletableFuture.runAsync(() -> stop(server), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    running.clear();
  }

  @Override
  public void close() {
    stopAll();
  }
}

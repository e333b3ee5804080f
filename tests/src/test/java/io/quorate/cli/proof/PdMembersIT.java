package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.cli.Quorate;
import io.quorate.cli.exit.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.testing.FreeBase;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows one placement driver to three and replaces them, while a store and a client know only the
 * first.
 */
class PdMembersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();
  private final Map<Long, PlacementConfig> configs = new TreeMap<>();
  private final Map<Long, PlacementNode> running = new TreeMap<>();
  private long revision;

  @AfterEach
  void stopAll() {
    running.values().forEach(PlacementNode::close);
  }

  @Test
  void groupGrowsAndIsReplacedWhileStoreAndClientFollow() {
    start(config(1));
    StoreConfig config = StoreConfig.defaults(
        StoreAddresses.of(HostPort.parse(address(5)), HostPort.parse(address(6))),
        Endpoint.parseList(address(1)),
        directory.resolve("store"));
    StoreNode store = StoreNode.start(config, new SimpleMeterRegistry());
    try (store;
        QuorateClient client = QuorateClient.connect(address(1))) {
      write(client);
      growToThree();
      write(client);

      assertThat(pd(ExitCode.OK, "remove", "1")).doesNotContainPattern("1 +(leader|voter)");
      write(client);
      stop(1);
      start(config(4, 2L, 4L).withRejoin(true));
      pd(ExitCode.OK, "add", "4");
      write(client);

      // Members 3 and 4 have each other's address only from the heartbeats.
      List.of(2L, 3L, 4L).forEach(this::stop);
      List.of(3L, 4L).forEach(id -> start(Objects.requireNonNull(configs.get(id))));
      write(client);

      await()
          .atMost(TIMEOUT)
          .until(() -> pd(ExitCode.OK, "list").matches("(?s).*2 +voter +down.*"));
      assertThat(pd(ExitCode.REFUSED, "remove", "3")).contains("no majority");
      assertThat(pd(ExitCode.USAGE, "remove", "9")).contains("[2, 3, 4]");
      assertThat(pd(ExitCode.OK, "remove", "2")).doesNotContain(address(2));
      assertThatThrownBy(() -> start(emptied(config(2, 2L, 3L, 4L)).withRejoin(true)))
          .hasMessageContaining("was removed");
      write(client);
    }
  }

  private void growToThree() {
    assertThat(pd(ExitCode.NO, "add", "2", "--wait-timeout=1ms")).contains("--join");
    start(config(2, 1L, 2L, 3L));
    start(config(3, 1L, 2L, 3L).withRejoin(true));
    await()
        .atMost(TIMEOUT)
        .until(() -> pd(ExitCode.OK, "list").matches("(?s).*2 +waiting.*3 +waiting.*"));
    assertThat(node(2).trouble()).contains("quorate pd add 2");
    assertThat(node(2).image().isFounded()).isFalse();

    assertThat(pd(ExitCode.OK, "add", "2", "3")).containsPattern("(?s)2 +voter.*3 +voter");

    assertThat(node(3).image().clusterId()).isEqualTo(node(1).image().clusterId());
  }

  @Test
  void newMembersCreateNoSecondClusterWhileTheFirstIsDown() {
    start(config(1));
    await().atMost(TIMEOUT).until(() -> node(1).image().isFounded());
    stop(1);

    assertThatThrownBy(() -> start(config(3, 1L, 2L, 3L).withRejoin(true)))
        .hasMessageContaining("none of its voters responds");
    start(config(2, 1L, 2L, 3L));
    start(config(1));

    assertThat(node(2).failure()).succeedsWithin(TIMEOUT).asString().contains("another group");
  }

  /** Each write has a greater revision than the one before. */
  private void write(QuorateClient client) {
    long next = await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> client.put(KEY, KEY).join().revision(), Objects::nonNull);
    assertThat(next).isGreaterThan(revision);
    revision = next;
  }

  private String address(long number) {
    return "127.0.0.1:" + (basePort + number);
  }

  private PlacementConfig config(long id, Long... peers) {
    return config(
        directory.resolve("pd" + id),
        id,
        Stream.of(peers).collect(Collectors.toMap(peer -> peer, this::address)));
  }

  private PlacementConfig config(Path data, long id, Map<Long, String> peers) {
    return PlacementConfig.defaults(data).withMember(id, address(id), "", peers);
  }

  private PlacementConfig emptied(PlacementConfig config) {
    return config(directory.resolve("empty"), config.memberId(), config.members());
  }

  private void start(PlacementConfig config) {
    running.put(config.memberId(), PlacementNode.start(config, new SimpleMeterRegistry()));
    configs.put(config.memberId(), config);
  }

  private PlacementNode node(long id) {
    return Objects.requireNonNull(running.get(id));
  }

  private void stop(long id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  /** Runs {@code quorate pd …} and returns all that it has printed. */
  private String pd(int exitCode, String... arguments) {
    List<String> line = new ArrayList<>(List.of("pd"));
    line.addAll(List.of(arguments));
    line.add(
        "--pd=" + running.keySet().stream().map(this::address).collect(Collectors.joining(",")));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(Quorate.execute(out, out, line.toArray(String[]::new)))
        .as("%s", text)
        .isEqualTo(exitCode);
    return text.toString();
  }
}

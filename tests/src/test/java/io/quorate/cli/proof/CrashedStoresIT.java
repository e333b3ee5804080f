package io.quorate.cli.proof;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.ReleasedFiles;
import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.memory.MemoryBudget;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts stores that release 9bba3394 left in a loop of crashes, with the memory that it had.
 * {@code build/golden-crashes} has recorded their directories.
 */
@StartsProcesses
class CrashedStoresIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();

  @Test
  void transactionThatKeepsLargeValuesIsApplied() throws IOException {
    startAndCheck("kept-values", client -> {
      long revision = client.blocking().get(utf8("doc/10")).orElseThrow().modRevision();
      for (int i = 10; i < 90; i++) {
        String key = "doc/" + i;
        KeyValue found = client.blocking().get(utf8(key)).orElseThrow();
        assertThat(found.value().equals(utf8(key.repeat(1_000_000 / key.length()))))
            .as("%s has its value", key)
            .isTrue();
        assertThat(List.of(found.lease(), found.version(), found.modRevision()))
            .as("lease, version and revision of %s", key)
            .containsExactly(71L, 2L, revision);
      }
    });
  }

  @Test
  void leasesThatExpiredTogetherLoseAllTheirKeys() throws IOException {
    startAndCheck("expired-leases", client -> {
      KeyRange events = KeyRange.prefix(utf8("event/"));
      await().atMost(TIMEOUT).until(() -> client.blocking().count(events) == 0);

      long loaded = client.blocking().get(utf8("loaded")).orElseThrow().modRevision();
      RangeOptions earlier = RangeOptions.DEFAULT.at(loaded).withCountOnly();
      assertThat(client.range(events, earlier).join().count())
          .as("keys in the history")
          .isEqualTo(25_000);
    });
  }

  private void startAndCheck(String load, Consumer<QuorateClient> check) throws IOException {
    ReleasedFiles.unpack(
        ReleasedFiles.ROOT.resolve("9bba3394/crashed-by-" + load + ".zip"), directory);
    try (BudgetedProcesses processes = new BudgetedProcesses(directory)) {
      processes.start(
          "pd", MemoryBudget.ofPlacementDriver(256L << 20), "pd", "run", "--listen=" + address(0));
      processes.start(
          "store",
          MemoryBudget.ofStore(704L << 20),
          "store",
          "run",
          "--pd=" + address(0),
          "--listen=" + address(1),
          "--peer-listen=" + address(2));
      processes.awaitReady("store", TIMEOUT);

      try (QuorateClient client = QuorateClient.open(
          ClientConfig.of(address(0)).withTimeouts(TIMEOUT, Duration.ofSeconds(20)))) {
        check.accept(client);
        Bytes neighbour = utf8("neighbour");
        assertThat(client.blocking().get(neighbour).map(KeyValue::value))
            .hasValue(utf8("untouched"));
        long revision = client.blocking().put(neighbour, neighbour).revision();
        assertThat(client.blocking().get(neighbour).map(KeyValue::modRevision)).hasValue(revision);
      }
      processes.assertAllAlive();
    }
  }

  private String address(int offset) {
    return "127.0.0.1:" + (basePort + offset);
  }
}

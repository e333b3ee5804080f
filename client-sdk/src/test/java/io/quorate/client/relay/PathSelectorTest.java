package io.quorate.client.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class PathSelectorTest {
  @Test
  void aProcessNeverProbesItselfAsARelay() {
    // Its calls fail at once, without a connection.
    ManagedChannel failing = Grpc.newChannelBuilder("unused:1", InsecureChannelCredentials.create())
        .build()
        .shutdownNow();
    List<String> relays = new ArrayList<>();
    CompletableFuture<List<String>> beforeDirectProbe = new CompletableFuture<>();
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    try (PathSelector paths = new PathSelector(loop, address -> relay -> {
      relay.ifPresentOrElse(relays::add, () -> beforeDirectProbe.complete(List.copyOf(relays)));
      return failing;
    })) {
      List.of("self:1", "target:1", "third:1").forEach(paths::addCandidate);
      paths.exclude("self:1");
      paths.suspect("target:1");

      assertThat(beforeDirectProbe)
          .succeedsWithin(Duration.ofMinutes(1))
          .isEqualTo(List.of("third:1"));
    } finally {
      loop.shutdownNow();
    }
  }

  @Test
  void addressesThatLeadToEachOthersProcessesAreAllReachedThroughRelays() {
    List<String> addresses = List.of("a:1", "b:1", "c:1");
    Set<ManagedChannel> relayed = ConcurrentHashMap.newKeySet();
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    try (PathSelector paths = new PathSelector(loop, address -> relay -> {
      ManagedChannel channel = Grpc.newChannelBuilder(
              "unused:1", InsecureChannelCredentials.create())
          .build();
      relay.ifPresent(any -> relayed.add(channel));
      return channel;
    })) {
      for (String address : addresses) {
        paths.open(
            address,
            relay -> Grpc.newChannelBuilder("unused:1", InsecureChannelCredentials.create())
                .build()
                .shutdownNow());
      }
      for (String address : addresses) {
        paths.onMisdirected(
            address,
            (channel, timeout) -> CompletableFuture.completedFuture(relayed.contains(channel)));
        await().atMost(Duration.ofMinutes(1)).until(() -> paths.relayTo(address).isPresent());
      }
    } finally {
      loop.shutdownNow();
    }
  }
}

package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.watch.NonBlockingListener;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Watches of the SDK that need more memory after their range has changed its regions or stores. */
class WatchMemoryIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final KeyRange PREFIX = KeyRange.prefix(Bytes.utf8("app/"));
  private static final List<Bytes> BORDERS =
      IntStream.range(1, 6).mapToObj(i -> Bytes.utf8("app/" + i)).toList();

  /** A little more than the charge of a watch in a region. */
  private static final int PART_BYTES = 790;

  private record Listener(Optional<PreemptiveAccount> routeMemory) implements NonBlockingListener {
    @Override
    public void onUpdate(WatchUpdate update) {}

    @Override
    public void onEnd(Throwable cause) {}
  }

  @Test
  void afterASplitTheOldestContinueAndTheOthersEnd() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      QuorateClient client = cluster.client();
      limit(cluster, 1, 30);
      List<Watch> watches = open(client, 20, Optional.empty());
      assertContinue(client, watches, 20);

      client.placement().admin().split(BORDERS, false).join();
      assertContinue(client, watches, 5);
      watches.forEach(Watch::close);

      MemoryPool routes = new MemoryPool("routes", 2 * 5 * 512, Duration.ZERO);
      List<Watch> ofGateway = open(client, 4, Optional.of(new PreemptiveAccount(routes)));
      assertContinue(client, ofGateway, 2);
      ofGateway.forEach(Watch::close);
      await().atMost(TIMEOUT).until(() -> routes.used() == 0);
    }
  }

  @Test
  void afterTheLossOfAStoreTheOldestContinueAndTheOthersEnd() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(3).start()) {
      QuorateClient client = cluster.client();
      List<Watch> watches = open(client, 10, Optional.empty());
      assertContinue(client, watches, 10);
      int serving = await()
          .atMost(TIMEOUT)
          .until(
              () -> IntStream.rangeClosed(1, 3)
                  .filter(store -> account(cluster, store).used() > 0)
                  .toArray(),
              stores -> stores.length == 1)[0];
      IntStream.rangeClosed(1, 3).forEach(store -> limit(cluster, store, 4));

      cluster.stopStore(serving);
      assertContinue(client, watches, 4);
    }
  }

  private static MemoryPool account(EmbeddedCluster cluster, int store) {
    return LimitedClusters.memory(cluster.store(store).orElseThrow())
        .pool(RequestMemory.State.REGION_WATCHES);
  }

  private static void limit(EmbeddedCluster cluster, int store, long parts) {
    MemoryPool account = account(cluster, store);
    account.add(account.free() + account.used() - parts * PART_BYTES);
  }

  private static List<Watch> open(
      QuorateClient client, int count, Optional<PreemptiveAccount> routes) {
    WatchOptions options = WatchOptions.DEFAULT.from(put(client));
    return Stream.generate(() -> client.watch(PREFIX, options, new Listener(routes)))
        .limit(count)
        .toList();
  }

  private static long put(QuorateClient client) {
    return client
        .blocking()
        .put(PREFIX.start(), Bytes.EMPTY, PutOptions.DEFAULT.withTimeout(TIMEOUT))
        .revision();
  }

  private static void assertContinue(QuorateClient client, List<Watch> watches, int oldest) {
    for (Watch watch : watches.subList(oldest, watches.size())) {
      await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> assertThat(watch.done())
              .failsWithin(TIMEOUT)
              .withThrowableThat()
              .havingCause()
              .isInstanceOf(UnavailableException.class)
              .withMessageEndingWith("watch again from revision " + (watch.revision() + 1)));
    }
    long revision = put(client);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> watches.stream().limit(oldest).allMatch(watch -> watch.revision() >= revision));
  }
}

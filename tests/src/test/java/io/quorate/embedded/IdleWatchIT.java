package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.NonBlockingListener;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A watch on all keys of real stores whose regions are mostly idle. */
class IdleWatchIT {
  private static final Logger LOG = LoggerFactory.getLogger(IdleWatchIT.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int REGIONS = 24;
  private static final int EVENTS = 20;

  private final List<MeterRegistry> meters = new CopyOnWriteArrayList<>();
  private final BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
  private final Set<Thread> listenerThreads = ConcurrentHashMap.newKeySet();

  @Test
  void idleRegionsConfirmNothingForAnEventAndMissNoneOfTheirOwn() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .splitKeys(IntStream.range(1, REGIONS).mapToObj(IdleWatchIT::key).toList())
        .storeMeters(this::newRegistry)
        .start()) {
      QuorateClient client = cluster.client();
      NonBlockingListener listener = update -> {
        listenerThreads.add(Thread.currentThread());
        events.addAll(update.events());
      };
      try (Watch watch = client.watch(KeyRange.ALL, WatchOptions.DEFAULT, listener)) {
        watch.started().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        awaitCheapEvents(client);
        for (int region = 0; region < REGIONS; region++) {
          putAndReceive(client, region);
        }
        awaitCheapEvents(client);
      }
      assertThat(listenerThreads)
          .as("the listener does not use the callback pool")
          .singleElement()
          .isNotInstanceOf(ForkJoinWorkerThread.class);
    }
  }

  /**
   * Without idle periods each event confirms all other regions. With them, only the round of each
   * second does.
   */
  private void awaitCheapEvents(QuorateClient client) {
    await().atMost(TIMEOUT).until(() -> {
      double before = confirmations();
      for (int i = 0; i < EVENTS; i++) {
        putAndReceive(client, 0);
      }
      double confirmed = confirmations() - before;
      LOG.info("events={} regions={} confirmations={}", EVENTS, REGIONS, confirmed);
      return confirmed < EVENTS * REGIONS / 4.0;
    });
  }

  private void putAndReceive(QuorateClient client, int region) throws InterruptedException {
    long revision = client.blocking().put(key(region), Bytes.utf8("v")).revision();
    assertThat(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .extracting(WatchEvent::key, WatchEvent::revision)
        .containsExactly(key(region), revision);
  }

  private double confirmations() {
    return meters.stream()
        .mapToDouble(store ->
            store.get("quorate.raft.leader.checks.groups").functionCounter().count())
        .sum();
  }

  private MeterRegistry newRegistry() {
    MeterRegistry registry = new SimpleMeterRegistry();
    meters.add(registry);
    return registry;
  }

  private static Bytes key(int region) {
    return Bytes.utf8("k" + (100 + region));
  }
}

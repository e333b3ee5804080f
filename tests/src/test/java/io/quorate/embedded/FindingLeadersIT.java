package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.RegionListing;
import io.quorate.client.transport.TransportConfig;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchLimits;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.MembersResponse;
import io.quorate.store.StoreAddresses;
import io.quorate.testing.SilentProxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A client finds its way to the leaders when their ports are silent, or lead to other processes.
 * Its timeouts are longer than the test, so none of them can help.
 */
class FindingLeadersIT {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Duration NEVER = Duration.ofMinutes(10);
  private static final Bytes KEY = Bytes.utf8("key");

  private final Ports stores = new Ports();
  private final Ports pds = new Ports();

  /** Proxies in front of the ports of one kind of process. */
  private static final class Ports {
    private final List<Integer> targets = new CopyOnWriteArrayList<>();
    private final List<SilentProxy> proxies = new CopyOnWriteArrayList<>();

    /** Each new connection reaches the process that is so many places further. */
    private volatile int shift;

    synchronized String add(int port) {
      int place = targets.size();
      targets.add(port);
      proxies.add(new SilentProxy(() -> targets.get((place + shift) % targets.size())));
      return proxies.get(place).address();
    }

    SilentProxy at(String address) {
      return proxies.stream()
          .filter(proxy -> proxy.address().equals(address))
          .findAny()
          .orElseThrow();
    }

    int accepted() {
      return proxies.stream().mapToInt(SilentProxy::accepted).sum();
    }
  }

  @AfterEach
  void closeProxies() {
    stores.proxies.forEach(SilentProxy::close);
    pds.proxies.forEach(SilentProxy::close);
  }

  private EmbeddedCluster startWithProxiedStores() {
    return EmbeddedCluster.builder()
        .pds(1)
        .configureStores(config -> {
          List<Integer> ports = FreePorts.take(2);
          return config.withAddresses(new StoreAddresses(
              new HostPort("127.0.0.1", ports.get(0)),
              new HostPort("127.0.0.1", ports.get(1)),
              Optional.of(HostPort.parse(stores.add(ports.get(0)))),
              Optional.empty()));
        })
        .start();
  }

  private EmbeddedCluster startWithProxiedPds() {
    Map<Long, String> proxied = new ConcurrentHashMap<>();
    return EmbeddedCluster.builder()
        .stores(1)
        .replicas(1)
        .pds(3)
        .configurePds(config -> {
          new TreeMap<>(config.members())
              .forEach((id, address) -> proxied.computeIfAbsent(
                  id, any -> pds.add(HostPort.parse(address).port())));
          return config.withMember(
              config.memberId(),
              config.listen(),
              Objects.requireNonNull(proxied.get(config.memberId())),
              proxied);
        })
        .start();
  }

  private static QuorateClient patientClient(String seeds) {
    return QuorateClient.open(ClientConfig.of(seeds)
        .withTimeouts(NEVER, NEVER)
        .withTransport(TransportConfig.defaults().withKeepAlive(Duration.ZERO))
        .withWatch(new WatchLimits(1 << 20, 1 << 20, 100, NEVER)));
  }

  private static StoreDescriptor leader(EmbeddedCluster cluster) {
    StoreId leader = ReportedLeader.of(cluster).store();
    RegionListing listing = cluster.client().placement().lookup(KeyRange.ALL, 1).join();
    return listing.stores().stream()
        .filter(store -> store.id().equals(leader))
        .findAny()
        .orElseThrow();
  }

  private static void moveLeader(EmbeddedCluster cluster, StoreId from) {
    await().atMost(WAIT).ignoreExceptions().until(() -> {
      RegionDescriptor region =
          cluster.client().placement().listRegions().join().get(0).region();
      StoreId other = region.peers().stream()
          .map(Peer::store)
          .filter(store -> !store.equals(from))
          .findFirst()
          .orElseThrow();
      if (leader(cluster).id().equals(from)) {
        cluster.client().placement().admin().transferLeader(region.id(), other).join();
      }
      return !leader(cluster).id().equals(from);
    });
  }

  @Test
  void requestsAndWatchesLeaveASilentStoreWhenAnotherOneLeads() {
    Queue<Long> events = new ConcurrentLinkedQueue<>();
    try (EmbeddedCluster cluster = startWithProxiedStores();
        QuorateClient writer = patientClient(cluster.pdAddresses());
        QuorateClient watcher = patientClient(cluster.pdAddresses());
        Watch watch = watcher.watch(
            KEY, update -> update.events().forEach(event -> events.add(event.revision())))) {
      watch.started().join();
      long first = writer.put(KEY, Bytes.utf8("1")).join().revision();
      await().atMost(WAIT).until(() -> events.contains(first));
      StoreDescriptor silent = leader(cluster);
      stores.at(silent.clientAddress()).silenceAll();

      CompletableFuture<PutResult> put = writer.put(KEY, Bytes.utf8("2"));
      CompletableFuture<?> get = writer.get(KEY);
      moveLeader(cluster, silent.id());

      assertThat(put).succeedsWithin(WAIT);
      assertThat(get).succeedsWithin(WAIT);
      await()
          .atMost(WAIT)
          .untilAsserted(
              () -> assertThat(events).containsExactly(first, put.join().revision()));
    }
  }

  @Test
  void connectionsThatReachOtherStoresAreOpenedAgain() {
    try (EmbeddedCluster cluster = startWithProxiedStores();
        QuorateClient client = patientClient(cluster.pdAddresses())) {
      stores.shift = 1;
      int before = stores.accepted();
      Queue<Long> events = new ConcurrentLinkedQueue<>();
      Watch watch = client.watch(
          KeyRange.single(KEY),
          WatchOptions.DEFAULT.from(1),
          update -> update.events().forEach(event -> events.add(event.revision())));
      CompletableFuture<PutResult> put = client.put(KEY, KEY);
      await().atMost(WAIT).until(() -> put.isDone() || stores.accepted() > before + 12);
      stores.shift = 0;

      assertThat(put).succeedsWithin(WAIT);
      await()
          .atMost(WAIT)
          .untilAsserted(() -> assertThat(events).containsExactly(put.join().revision()));
      watch.close();
    }
  }

  @Test
  void requestsLeaveASilentPdWhenAnotherOneLeads() {
    try (EmbeddedCluster cluster = startWithProxiedPds();
        QuorateClient client = patientClient(pds.proxies.get(0).address())) {
      client.placement().oracle().current().join();
      MembersResponse group = client.placement().awaitMembers().join();
      pds.proxies.get((int) group.getLeaderId() - 1).silenceAll();

      CompletableFuture<?> revision = client.placement().oracle().current();
      CompletableFuture<?> lookup = client.placement().lookup(KeyRange.ALL, 1);
      cluster.stopPd((int) group.getLeaderId());

      assertThat(revision).succeedsWithin(WAIT);
      assertThat(lookup).succeedsWithin(WAIT);
    }
  }

  @Test
  void connectionsThatReachOtherPdsAreOpenedAgain() {
    try (EmbeddedCluster cluster = startWithProxiedPds()) {
      cluster.client().put(KEY, KEY).join();
      pds.shift = 1;
      int before = pds.accepted();
      try (QuorateClient client = patientClient(pds.proxies.get(0).address())) {
        CompletableFuture<?> lookup = client.placement().lookup(KeyRange.ALL, 1);
        await().atMost(WAIT).until(() -> lookup.isDone() || pds.accepted() > before + 6);
        pds.shift = 0;

        assertThat(lookup).succeedsWithin(WAIT);
      }
    }
  }
}

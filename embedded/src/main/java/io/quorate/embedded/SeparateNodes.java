package io.quorate.embedded;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.placement.node.PlacementParts;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.store.StoreStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Runs stores and placement drivers apart, as {@code store run} and {@code pd run} do. Their
 * directories are {@code store-N} and {@code pd-N}.
 */
final class SeparateNodes implements Nodes {
  private final NodePlan plan;
  private final BiFunction<StoreConfig, MeterRegistry, StoreNode> starter;
  private final List<String> pdAddresses;
  private final Map<Integer, StoreAddresses> addresses = new ConcurrentSkipListMap<>();
  private final Map<Integer, PlacementNode> pds = new ConcurrentSkipListMap<>();
  private final Map<Integer, StoreNode> stores = new ConcurrentSkipListMap<>();

  SeparateNodes(NodePlan plan, int pds, BiFunction<StoreConfig, MeterRegistry, StoreNode> starter) {
    this.plan = plan;
    this.starter = starter;
    List<Integer> ports = plan.ports().base() == 0
        ? FreePorts.take(pds)
        : IntStream.rangeClosed(1, pds).mapToObj(plan.ports()::pd).toList();
    pdAddresses = ports.stream().map(port -> NodePlan.HOST + ":" + port).toList();
  }

  /** Returns the number of placement drivers of this form in a directory; empty if it has none. */
  static Optional<Integer> pdsIn(Path directory) {
    return IntStream.of(5, 3, 1)
        .filter(member -> Files.exists(directory.resolve("pd-" + member)))
        .boxed()
        .findFirst()
        .or(() -> Optional.of(1).filter(_ -> Files.exists(directory.resolve("store-1"))));
  }

  @Override
  public void startAll() {
    Parallel.forEach(IntStream.rangeClosed(1, pdAddresses.size()).boxed().toList(), this::startPd);
    for (int store = 1; store <= plan.stores(); store++) {
      try {
        startStore(store);
      } catch (StoreStartException e) {
        if (e.retiredStore().isEmpty()) {
          throw e;
        }
        // The store was drained in an earlier run, and holds no replicas.
      }
    }
  }

  @Override
  public void startPd(int member) {
    Map<Long, String> members = new TreeMap<>();
    for (int id = 1; pdAddresses.size() > 1 && id <= pdAddresses.size(); id++) {
      members.put((long) id, pdAddresses.get(id - 1));
    }
    PlacementConfig config = PlacementConfig.defaults(plan.directory().resolve("pd-" + member))
        .withMember(member, pdAddresses.get(member - 1), "", members);
    pds.put(
        member,
        PlacementNode.start(
            plan.pd(config), PlacementParts.plaintext(new SimpleMeterRegistry(), plan.key())));
  }

  @Override
  public void startStore(int store) {
    StoreConfig config = plan.store(
        addresses.computeIfAbsent(store, plan::newAddresses),
        pdAddresses.stream().map(Endpoint::parse).toList(),
        plan.directory().resolve("store-" + store));
    StoreNode node = starter.apply(config, plan.meters().get());
    stores.put(store, node);
    // A restarted store uses its previous ports, like a real process.
    addresses.put(
        store,
        StoreAddresses.of(
            HostPort.parse(node.clientAddress()), HostPort.parse(node.peerAddress())));
  }

  @Override
  public void stopStore(int store) {
    Optional.ofNullable(stores.remove(store)).ifPresent(StoreNode::close);
  }

  @Override
  public void killStore(int store) {
    Optional.ofNullable(stores.remove(store)).ifPresent(StoreNode::kill);
  }

  @Override
  public void stopPd(int member) {
    Optional.ofNullable(pds.remove(member)).ifPresent(PlacementNode::close);
  }

  @Override
  public Optional<StoreNode> store(int store) {
    return Optional.ofNullable(stores.get(store));
  }

  @Override
  public List<StoreNode> runningStores() {
    return List.copyOf(stores.values());
  }

  @Override
  public StoreAddresses addresses(int store) {
    return Optional.ofNullable(addresses.get(store)).orElseThrow();
  }

  @Override
  public List<String> pdAddresses() {
    return pdAddresses;
  }

  @Override
  public void killAll() {
    Parallel.forEach(List.copyOf(stores.keySet()), this::killStore);
    Parallel.forEach(
        List.copyOf(pds.keySet()),
        member -> Optional.ofNullable(pds.remove(member)).ifPresent(PlacementNode::kill));
  }
}

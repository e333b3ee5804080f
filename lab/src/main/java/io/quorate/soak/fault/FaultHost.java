package io.quorate.soak.fault;

import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.RegionListing;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreDescriptor;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.LinkFault;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Injects faults into the processes of a cluster, and reverts them. Not thread-safe. */
public final class FaultHost implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Processes processes;
  private final Random random;
  private final Duration leaderMax;
  private final ChannelFactory channels =
      new ChannelFactory(TransportConfig.defaults(), "faults-io");
  private final PlacementClient placement;

  /**
   * Connects to the cluster. Injects no fault yet.
   *
   * @param leaderMax how long a fault waits for the leader that it strikes, since the cluster may
   *     still recover from the last one
   */
  public FaultHost(Processes processes, long seed, Duration leaderMax) {
    this.leaderMax = leaderMax;
    this.processes = processes;
    this.random = new Random(seed);
    this.placement = PlacementClient.connect(
        PlacementClientConfig.defaults(Endpoint.parseList(processes.pdAddresses()), 0), channels);
  }

  /**
   * Injects a fault.
   *
   * @return names of the affected processes
   */
  public List<String> inject(Fault fault) {
    List<String> struck = switch (fault) {
      case KILL_STORE, PAUSE_STORE, POWER_CUT_STORE, STALL_STORE_DISK -> List.of(leadingStore());
      case CUT_LINK, ONE_WAY_LINK, SLOW_LINK, LOSSY_LINK -> anyLink();
      case KILL_STORES, LATE_REQUESTS, LATE_RESPONSES -> processes.stores();
      case KILL_ALL, POWER_CUT_ALL -> all();
      case KILL_PD_LEADER, PAUSE_PD_LEADER, POWER_CUT_PD_LEADER, STALL_PD_LEADER_DISK ->
        List.of(processes.pds().get((int) pdLeader() - 1));
    };
    if (fault == Fault.LATE_REQUESTS) {
      struck.forEach(store -> LinkFault.ONE_WAY.inject(network(), Processes.CLIENTS, store));
    } else if (fault == Fault.LATE_RESPONSES) {
      struck.forEach(store -> LinkFault.ONE_WAY.inject(network(), store, Processes.CLIENTS));
    } else if (fault.ofLink().isPresent()) {
      fault.ofLink().get().inject(network(), struck.get(0), struck.get(1));
    } else if (fault.pauses()) {
      struck.forEach(processes::pause);
    } else if (fault.stallsDisk()) {
      struck.forEach(disks()::freeze);
    } else if (fault.cutsPower()) {
      processes.killAfter(struck, () -> disks().cutPower(struck));
      disks().restorePower(struck);
    } else {
      processes.kill(struck);
    }
    return struck;
  }

  /**
   * Kills the store that leads the region of the key, according to PD. Does nothing if PD knows no
   * leader.
   */
  public void killLeaderOf(Bytes key) {
    RegionListing listing =
        Waits.retry(() -> placement.lookup(KeyRange.single(key), 1).join(), leaderMax);
    listing.regions().stream()
        .map(Located::leader)
        .flatMap(Optional::stream)
        .flatMap(
            leader -> listing.stores().stream().filter(store -> store.id().equals(leader.store())))
        .map(store -> processes.storeAt(store.clientAddress()))
        .forEach(name -> processes.kill(List.of(name)));
  }

  /** Resumes or restarts the processes. The cluster needs some more time to recover. */
  public void heal(Fault fault, List<String> struck) {
    if (fault.ofLink().isPresent()) {
      network().heal();
    } else if (fault.pauses()) {
      struck.forEach(processes::resume);
    } else if (fault.stallsDisk()) {
      disks().thaw();
    } else {
      processes.startMissing();
    }
  }

  private FaultyNetwork network() {
    return processes
        .network()
        .orElseThrow(() -> new IllegalStateException("this fault needs a simulated network"));
  }

  /**
   * Returns the ends of a link in random order. One is a store that leads a region, or PD's leader.
   */
  private List<String> anyLink() {
    String leader =
        random.nextInt(3) == 0 ? processes.pds().get((int) pdLeader() - 1) : leadingStore();
    List<String> others = new ArrayList<>(all());
    others.remove(leader);
    others.add(Processes.CLIENTS);
    String other = others.get(random.nextInt(others.size()));
    return random.nextBoolean() ? List.of(leader, other) : List.of(other, leader);
  }

  private LoopDisks disks() {
    return processes
        .disks()
        .orElseThrow(() -> new IllegalStateException("this fault needs loop devices"));
  }

  private List<String> all() {
    List<String> all = new ArrayList<>(processes.stores());
    all.addAll(processes.pds());
    return all.stream().distinct().toList();
  }

  /**
   * Returns a random store that leads a region. A new PD leader knows none until the stores have
   * reported.
   */
  private String leadingStore() {
    return awaitLeader(this::findLeadingStore, "no region has a leader");
  }

  private Optional<String> findLeadingStore() {
    RegionListing listing = placement.lookup(KeyRange.ALL, 0).join();
    List<StoreDescriptor> leading = listing.stores().stream()
        .filter(store -> listing.regions().stream()
            .map(Located::leader)
            .flatMap(Optional::stream)
            .anyMatch(leader -> leader.store().equals(store.id())))
        .toList();
    if (leading.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        processes.storeAt(leading.get(random.nextInt(leading.size())).clientAddress()));
  }

  /** Returns the member id of the PD leader. Waits for one. */
  public long pdLeader() {
    return awaitLeader(
        () -> Optional.of(placement.members().join().getLeaderId()).filter(id -> id != 0),
        "there is no PD leader");
  }

  private <T> T awaitLeader(Supplier<Optional<T>> find, String failure) {
    long deadline = System.nanoTime() + leaderMax.toNanos();
    while (true) {
      Optional<T> leader = Waits.retry(find, Duration.ofNanos(deadline - System.nanoTime()));
      if (leader.isPresent()) {
        return leader.get();
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new IllegalStateException(failure);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  @Override
  public void close() {
    placement.close();
    channels.close();
  }
}

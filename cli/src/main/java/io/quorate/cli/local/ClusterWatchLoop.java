package io.quorate.cli.local;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.exit.Failure;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.NotServingException;
import io.quorate.embedded.ReadinessLoop;
import io.quorate.model.ServerMembers;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.StoreState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts processes of a local cluster, and waits until it is ready or one of them has died. Blocks
 * the command's thread.
 *
 * @param cluster directory of the cluster
 * @param layout its processes
 */
public record ClusterWatchLoop(ClusterHost cluster, ClusterLayout layout) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  public void awaitServing(Duration timeout) {
    try (QuorateClient client = open()) {
      new ReadinessLoop(layout.pdAddresses(), credentials())
          .awaitStarted(
              timeout, () -> requireRunning(client, layout.names()), () -> storeProblem(client));
    }
  }

  /**
   * Starts the processes. A new store starts when the new store before it has joined, so that PD
   * gives each the number in its name. Returns when the last one has joined.
   */
  void startInOrder(List<String> names, JavaCommand java, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    List<String> joining = names.stream()
        .filter(name -> !name.startsWith("pd-") && cluster.process(name).isNew())
        .toList();
    // The servers with a placement driver need each other to elect its leader.
    List<String> ordered = joining.stream()
        .filter(name -> !layout.servers() || ClusterLayout.numberOf(name) > layout.pds())
        .toList();
    List<String> atOnce = names.stream().filter(name -> !ordered.contains(name)).toList();
    atOnce.forEach(name -> start(name, java));
    for (String name : ordered) {
      List<String> before = joining.subList(0, joining.indexOf(name));
      awaitJoined(before, atOnce, Duration.ofNanos(deadline - System.nanoTime()));
      start(name, java);
    }
    // A cluster that has stores already would serve without the last one.
    awaitJoined(ordered, atOnce, Duration.ofNanos(deadline - System.nanoTime()));
  }

  private void start(String name, JavaCommand java) {
    // The cluster needs this placement driver, and a server does not run without a store.
    boolean needed = layout.servers() && ClusterLayout.numberOf(name) <= layout.pds();
    cluster.start(layout, name, java, needed ? List.of("--rejoin-if-retired") : List.of());
  }

  /**
   * Waits until PD lists these stores.
   *
   * @param needed further processes whose end ends the wait
   */
  void awaitJoined(List<String> stores, List<String> needed, Duration timeout) {
    if (!stores.isEmpty()) {
      await(
          timeout,
          Stream.concat(needed.stream(), stores.stream()).toList(),
          client -> notJoined(client, stores));
    }
  }

  /**
   * Waits until the placement drivers of these processes respond to their leader. The cluster
   * serves before, if the others are a majority.
   */
  void awaitPlacementDrivers(List<String> names, Duration timeout) {
    if (layout.pds() > 1) {
      await(timeout, names, client -> silentPlacementDriver(client, names));
    }
  }

  /** @param needed processes whose end ends the wait */
  private void await(
      Duration timeout, List<String> needed, Function<QuorateClient, String> problem) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try (QuorateClient client = open()) {
      while (true) {
        String last;
        try {
          last = problem.apply(client);
        } catch (CompletionException e) {
          last = Failure.of(e).message();
        }
        if (last.isEmpty()) {
          return;
        }
        requireRunning(client, needed);
        if (System.nanoTime() - deadline >= 0) {
          throw new NotServingException("the cluster is not ready within --timeout: " + last);
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private String silentPlacementDriver(QuorateClient client, List<String> names) {
    List<String> silent = client.placement().stores().join().getPlacementMembersList().stream()
        .filter(member -> ServerMembers.isVoter(member) && !member.getUp())
        .map(MemberStatus::getAddress)
        .toList();
    return IntStream.rangeClosed(1, layout.pds())
        .filter(member -> silent.contains(
            layout.servers() ? layout.storePeerAddress(member) : layout.pdAddress(member)))
        .mapToObj(layout::pdName)
        .filter(names::contains)
        .findFirst()
        .map(name -> "the placement driver of " + name + " does not respond to its leader")
        .orElse("");
  }

  private String notJoined(QuorateClient client, List<String> stores) {
    List<String> listed = client.placement().listStores().join().stream()
        .filter(store -> store.getStore().getState() != StoreState.RETIRED)
        .map(store -> store.getStore().getClientAddress())
        .toList();
    return stores.stream()
        .filter(name -> !listed.contains(layout.storeAddress(ClusterLayout.numberOf(name))))
        .findFirst()
        .map(name -> name + " has not joined")
        .orElse("");
  }

  /** Opens a client with the rights of the cluster's own processes. */
  QuorateClient open() {
    ClientConfig anonymous = ClientConfig.of(layout.pdAddresses())
        .withTimeouts(REQUEST_TIMEOUT, REQUEST_TIMEOUT.dividedBy(2));
    return QuorateClient.open(credentials().map(anonymous::withCredentials).orElse(anonymous));
  }

  private Optional<Credentials> credentials() {
    return layout
        .keyFile()
        .map(cluster.directory()::resolve)
        .map(ClusterKey::read)
        .map(Credentials::system);
  }

  private String storeProblem(QuorateClient client) {
    for (int store = 1; store <= layout.stores(); store++) {
      String problem = HealthPage.problem(layout.storeMetrics(store), "exclude=NOSPACE");
      if (!problem.isEmpty() && !retired(client).contains(layout.storeName(store))) {
        return layout.storeName(store) + ": " + problem;
      }
    }
    return "";
  }

  /** Returns the processes whose stores PD confirms as retired; none if PD does not respond. */
  List<String> retired() {
    try (QuorateClient client = open()) {
      return retired(client);
    }
  }

  private List<String> retired(QuorateClient client) {
    // A new store may have taken the address of a retired one.
    Map<String, Boolean> retired =
        client.placement().listStores().exceptionally(failure -> List.of()).join().stream()
            .collect(Collectors.toMap(
                store -> store.getStore().getClientAddress(),
                store -> store.getStore().getState() == StoreState.RETIRED,
                Boolean::logicalAnd));
    return IntStream.rangeClosed(1, layout.stores())
        .filter(store -> retired.getOrDefault(layout.storeAddress(store), false))
        .mapToObj(layout::storeName)
        .toList();
  }

  /**
   * Fails with the last line of its log if one of the processes is not running. A retired store is
   * expected to end at its start.
   */
  void requireRunning(QuorateClient client, List<String> names) {
    for (String name : names) {
      ProcessHost process = cluster.process(name);
      if (process.running().isEmpty()
          && (name.startsWith("pd-") || !retired(client).contains(name))) {
        throw new NotServingException(
            name + " did not start: " + process.lastLogLine() + " (see " + process.logFile() + ")");
      }
    }
  }
}

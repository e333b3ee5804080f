package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.StandardOutput;
import io.quorate.cli.text.MovesText;
import io.quorate.cli.text.Units;
import io.quorate.client.placement.HealthQuery;
import io.quorate.client.placement.OracleState;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.json.OperatorJson;
import io.quorate.health.ClusterHealth;
import io.quorate.health.Problem;
import io.quorate.health.RegionState;
import io.quorate.health.ZoneFailures;
import io.quorate.model.PlacementTraffic;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreNames;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.MovesLeft;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate status}. */
@Command(
    name = "status",
    description =
        "Prints the health of the cluster. Exits with 1 if a process is not up, a region lacks a leader or a replica, or writes are refused.")
public final class StatusCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  /** @param moves empty if PD does not know them, or the user may not see them */
  private record State(
      MembersResponse members,
      OracleState oracle,
      ClusterHealth health,
      Optional<MovesLeft> moves) {
    List<StoreStatus> stores() {
      return health.stores();
    }

    List<MemberDisk> disks() {
      return health.cluster().getMemberDisksList();
    }

    List<RegionState> regions() {
      return health.regions();
    }

    List<Long> unavailablePds() {
      return health.cluster().getPlacementMembersList().stream()
          .filter(pd -> ServerMembers.isInGroup(pd) && !pd.getUp())
          .map(MemberStatus::getMemberId)
          .toList();
    }

    long up() {
      return stores().stream()
          .filter(each -> each.getStore().getState() == StoreState.UP && !each.getUnresponsive())
          .count();
    }

    long led() {
      return regions().stream().filter(RegionState::led).count();
    }

    long readOnly() {
      return regions().stream().filter(RegionState::readOnly).count();
    }

    /** Returns the ids of the live stores without free disk space. */
    List<Long> full() {
      return liveStores(StoreStats::getOutOfSpace);
    }

    /** Returns the ids of the live stores whose disk hangs. */
    List<Long> stalled() {
      return liveStores(StoreStats::getDiskStalled);
    }

    private List<Long> liveStores(Predicate<StoreStats> affected) {
      return stores().stream()
          .filter(each -> each.getStore().getState() != StoreState.DISCONNECTED
              && each.getStore().getState() != StoreState.DOWN)
          .filter(each -> affected.test(each.getStats()))
          .map(each -> each.getStore().getStoreId())
          .toList();
    }

    /** Returns the ids of the affected placement drivers. */
    List<Long> pds(Predicate<MemberDisk> affected) {
      return disks().stream().filter(affected).map(MemberDisk::getMemberId).toList();
    }

    boolean bootstrapped() {
      return members.getBootstrapped();
    }
  }

  @Override
  public Integer call() {
    State state = cluster.withPlacement(this::requestOrProbe);
    StoreNames names = new StoreNames(state.health.cluster().getStoresList());
    output.print(json(state), out -> {
      MembersResponse members = state.members;
      out.printf(
          Locale.ROOT,
          "cluster   %016x, feature level %d%n",
          members.getEnvelope().getClusterId(),
          members.getFeatureLevel());
      members
          .getMembersList()
          .forEach(pd -> out.println("pd        " + pd.getMemberId() + " at " + pd.getAddress()
              + (pd.getMemberId() == members.getLeaderId()
                  ? ", leads in term " + members.getTerm()
                  : "")
              + (state.unavailablePds().contains(pd.getMemberId()) ? ", unavailable" : "")
              + disk(pd, state.disks(), StandardOutput.isTerminal(out))
              + onServer(names.at(PlacementTraffic.peerAddress(pd)))));
      if (!state.bootstrapped()) {
        out.println("waiting   for stores: " + members.getJoinedStores() + " of "
            + members.getBootstrapStores() + " joined");
      }
      out.println("stores    " + state.up() + " of " + state.stores().size() + " up"
          + (state.full().isEmpty() ? "" : ", out of disk space: " + state.full())
          + (state.stalled().isEmpty() ? "" : ", disk stalled: " + state.stalled()));
      out.println("regions   " + state.led() + " of " + state.regions().size() + " with a leader"
          + (state.readOnly() == 0
              ? ""
              : ", " + state.readOnly() + " read-only for lack of disk space"));
      out.println(
          "revision  " + state.oracle.revision() + ", compacted " + state.oracle.compacted());
      state
          .moves
          .filter(left -> left.getBytes() > 0)
          .ifPresent(left -> out.println(MovesText.after("moving    ", left)));
      printNames(state, names, out);
      printRoundTrips(state, out);
      printProblems(state.health, out);
    });
    return state.health.isHealthy() ? ExitCode.OK : ExitCode.NO;
  }

  private static String onServer(String name) {
    return name.isEmpty() ? "" : ", on " + name;
  }

  private static void printNames(State state, StoreNames names, PrintWriter out) {
    String servers = state.stores().stream()
        .map(store -> store.getStore().getStoreId())
        .filter(store -> !names.of(store).isEmpty())
        .map(store -> names.of(store) + " is store " + store)
        .collect(Collectors.joining(", "));
    if (!servers.isEmpty()) {
      out.println("servers   " + servers);
    }
  }

  /** Without a leader, only each process can say how it is. */
  private State requestOrProbe(PlacementClient placement) {
    try {
      return request(placement);
    } catch (CompletionException e) {
      if (Failure.of(e).exitCode() == ExitCode.UNAVAILABLE) {
        AddressProbe.print(
            output,
            AddressProbe.query(cluster.transport(), cluster.pd(), placement.knownMembers()));
      }
      throw e;
    }
  }

  /** Returns the milliseconds from each live store to the others. */
  private static Map<Long, Map<Long, Double>> roundTrips(State state) {
    Map<Long, Map<Long, Double>> all = new TreeMap<>();
    for (StoreStatus store : state.stores()) {
      if (state.liveStores(stats -> true).contains(store.getStore().getStoreId())) {
        store
            .getStats()
            .getRoundTripMicrosMap()
            .forEach((to, micros) -> all.computeIfAbsent(
                    store.getStore().getStoreId(), from -> new TreeMap<>())
                .put(to, micros / 1000.0));
      }
    }
    return all;
  }

  private static void printRoundTrips(State state, PrintWriter out) {
    roundTrips(state)
        .forEach((from, times) -> out.println("rtt       store " + from + " "
            + times.entrySet().stream()
                .map(to -> String.format(Locale.ROOT, "to %d: %.1f ms", to.getKey(), to.getValue()))
                .collect(Collectors.joining(", "))));
  }

  private static void printProblems(ClusterHealth health, PrintWriter out) {
    int survived = health.majorities().failuresSurvived();
    out.println(
        "survives  " + survived + (survived == 1 ? " further failure" : " further failures"));
    printZones(health.zoneFailures(), out);
    health.capacity().ifPresent(text -> out.println("capacity  " + text));
    health
        .problems()
        .forEach(problem -> out.printf(
            "%-9s %s (%s)%n",
            problem.severity().name().toLowerCase(Locale.ROOT),
            problem.message(),
            problem.command()));
  }

  private static void printZones(ZoneFailures failures, PrintWriter out) {
    for (ZoneFailures.Zone zone : failures.zones()) {
      List<String> stopped = new ArrayList<>();
      if (zone.regions() > 0) {
        stopped.add(zone.regions() + (zone.regions() == 1 ? " region" : " regions"));
      }
      if (zone.placement()) {
        stopped.add("the placement drivers");
      }
      out.println("zone      " + zone.name()
          + (zone.mayFail()
              ? " may fail"
                  + (failures.includesPlacement()
                      ? ""
                      : ", unless the placement drivers need it: their zones are unknown")
              : " must not fail: " + String.join(" and ", stopped) + " would have no majority"));
    }
  }

  private static String disk(PlacementMember pd, List<MemberDisk> disks, boolean terminal) {
    return disks.stream()
        .filter(disk -> disk.getMemberId() == pd.getMemberId())
        .findFirst()
        .map(disk -> ", "
            + (terminal ? Units.size(disk.getAvailable()) : (disk.getAvailable() >> 20) + " MiB")
            + " free"
            + (disk.getFull() ? ", out of disk space" : "")
            + (disk.getStalled() ? ", disk stalled" : "")
            + (disk.getJoining() ? ", does not vote before it has caught up" : ""))
        .orElse("");
  }

  private static State request(PlacementClient placement) {
    MembersResponse members = placement.awaitMembers().join();
    return new State(
        members,
        members.getBootstrapped() ? placement.oracle().current().join() : OracleState.NONE,
        HealthQuery.request(placement),
        members.getBootstrapped() ? moves(placement) : Optional.empty());
  }

  private static Optional<MovesLeft> moves(PlacementClient placement) {
    try {
      return Optional.of(placement.admin().listSchedulers().join())
          .filter(SchedulersResponse::hasMovesLeft)
          .map(SchedulersResponse::getMovesLeft);
    } catch (CompletionException e) {
      if (Failure.of(e).exitCode() != ExitCode.REFUSED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static Map<String, Object> json(State state) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(
        "cluster",
        String.format(Locale.ROOT, "%016x", state.members.getEnvelope().getClusterId()));
    json.put("healthy", state.health.isHealthy());
    json.put("failures_survived", state.health.majorities().failuresSurvived());
    json.put("problems", state.health.problems().stream().map(Problem::message).toList());
    json.put("bootstrapped", state.bootstrapped());
    json.put("feature_level", state.members.getFeatureLevel());
    json.put("pd_leader", state.members.getLeaderId());
    json.put("pd_term", state.members.getTerm());
    Map<String, String> pds = new LinkedHashMap<>();
    for (PlacementMember member : state.members.getMembersList()) {
      pds.put(Long.toString(member.getMemberId()), member.getAddress());
    }
    json.put("pds", pds);
    json.put("pds_unavailable", state.unavailablePds());
    Map<String, Long> free = new LinkedHashMap<>();
    state.disks().forEach(disk -> free.put(Long.toString(disk.getMemberId()), disk.getAvailable()));
    json.put("pds_available_bytes", free);
    json.put("pds_out_of_space", state.pds(MemberDisk::getFull));
    json.put("pds_disk_stalled", state.pds(MemberDisk::getStalled));
    json.put("pds_joining", state.pds(MemberDisk::getJoining));
    json.put("stores", state.stores().size());
    json.put("stores_up", state.up());
    json.put("regions", state.regions().size());
    json.put("regions_led", state.led());
    json.put("regions_read_only", state.readOnly());
    json.put("stores_out_of_space", state.full());
    json.put("stores_disk_stalled", state.stalled());
    json.put("round_trip_ms", roundTrips(state));
    json.put("revision", state.oracle.revision());
    json.put("compacted", state.oracle.compacted());
    state.moves.ifPresent(left -> json.put("moves", OperatorJson.of(left)));
    ZoneFailures failures = state.health.zoneFailures();
    if (!failures.zones().isEmpty()) {
      Map<String, Boolean> zones = new LinkedHashMap<>();
      failures.zones().forEach(zone -> zones.put(zone.name(), zone.mayFail()));
      json.put("zone_may_fail", zones);
      json.put("pd_zones_known", failures.includesPlacement());
    }
    json.put("failures_intended", state.health.failuresIntended());
    json.put("server_names", new StoreNames(state.health.cluster().getStoresList()).all());
    state.health.capacity().ifPresent(text -> json.put("capacity", text));
    return json;
  }
}

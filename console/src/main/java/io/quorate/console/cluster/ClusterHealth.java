package io.quorate.console.cluster;

import io.quorate.client.placement.Located;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The health of a cluster in one sentence, and why. Immutable.
 *
 * @param summary one sentence
 * @param problems the worst first
 */
public record ClusterHealth(String summary, List<Problem> problems) {
  /** A store with less free space than this many reserves is nearly full. */
  private static final int RESERVES_LEFT = 2;

  public ClusterHealth {
    problems = List.copyOf(problems);
  }

  /** Judges what the placement driver reports. */
  public static ClusterHealth of(
      MembersResponse members, List<StoreStatus> stores, List<Located> regions) {
    return of(members, List.of(), stores, regions);
  }

  /** Same, with the disks of the placement drivers. */
  public static ClusterHealth of(
      MembersResponse members,
      List<MemberDisk> pds,
      List<StoreStatus> stores,
      List<Located> regions) {
    if (!members.getBootstrapped()) {
      return new ClusterHealth(
          "The cluster is starting.",
          List.of(new Problem(
              Problem.Severity.CRITICAL,
              members.getJoinedStores() + " of " + members.getBootstrapStores()
                  + " stores have joined; the first regions are created when all have",
              "quorate store run --pd …")));
    }
    List<Problem> problems = new ArrayList<>();
    addRegions(problems, regions);
    stores.forEach(store -> addStore(problems, store));
    pds.forEach(pd -> addPd(problems, pd));
    problems.sort(Comparator.comparing(Problem::severity));
    return new ClusterHealth(summary(stores, regions), problems);
  }

  private static String summary(List<StoreStatus> stores, List<Located> regions) {
    List<StoreStatus> members = stores.stream()
        .filter(store -> store.getStore().getState() != StoreState.RETIRED)
        .toList();
    long up = members.stream().filter(store -> !isSilent(store)).count();
    long led = regions.stream().filter(Located::isLed).count();
    return share(up, members.size(), "store") + " up, " + share(led, regions.size(), "region")
        + " with a leader.";
  }

  private static String share(long some, long all, String what) {
    String noun = what + (all == 1 ? "" : "s");
    return some == all ? all + " " + noun : some + " of " + all + " " + noun;
  }

  /** The worst problem's severity, or {@code ok}. */
  public String state() {
    return problems.isEmpty() ? "ok" : problems.get(0).severity().name().toLowerCase(Locale.ROOT);
  }

  private static void addRegions(List<Problem> problems, List<Located> regions) {
    addRegions(
        problems,
        regions,
        region -> !region.isLed(),
        Problem.Severity.CRITICAL,
        "without a leader: their keys cannot be read or written");
    addRegions(
        problems,
        regions,
        Located::isReadOnly,
        Problem.Severity.CRITICAL,
        "read-only, because a store is out of disk space");
    addRegions(
        problems,
        regions,
        region -> region.isLed() && !region.down().isEmpty(),
        Problem.Severity.WARNING,
        "with a replica that does not respond");
  }

  private static void addRegions(
      List<Problem> problems,
      List<Located> regions,
      Predicate<Located> affected,
      Problem.Severity severity,
      String what) {
    List<Located> some = regions.stream().filter(affected).toList();
    if (!some.isEmpty()) {
      problems.add(new Problem(
          severity,
          some.size() + (some.size() == 1 ? " region " : " regions ") + what,
          "quorate region why " + some.get(0).region().id()));
    }
  }

  private static boolean isSilent(StoreStatus store) {
    return store.getStore().getState() == StoreState.DISCONNECTED
        || store.getStore().getState() == StoreState.DOWN;
  }

  private static void addStore(List<Problem> problems, StoreStatus store) {
    long id = store.getStore().getStoreId();
    String name = "store " + id;
    switch (store.getStore().getState()) {
      case DISCONNECTED, DOWN ->
        problems.add(new Problem(
            Problem.Severity.WARNING,
            name + " at " + store.getStore().getClientAddress() + " has sent no heartbeat for "
                + store.getSilenceMs() / 1_000 + " s",
            "quorate store why " + id));
      case DRAINING ->
        problems.add(new Problem(
            Problem.Severity.NOTICE,
            name + " is draining: " + store.getStats().getRegionCount() + " replicas remain",
            "quorate store why " + id));
      case MAINTENANCE ->
        problems.add(new Problem(
            Problem.Severity.NOTICE,
            name + " is in maintenance: its regions are not repaired",
            "quorate store maintenance " + id + " --off"));
      default -> {
        // Up, or not a member any more.
      }
    }
    if (isSilent(store) || store.getStore().getState() == StoreState.RETIRED) {
      return;
    }
    addDisk(problems, id, store.getStats());
  }

  private static void addPd(List<Problem> problems, MemberDisk pd) {
    String name = "placement driver " + pd.getMemberId();
    if (pd.getStalled()) {
      problems.add(new Problem(
          Problem.Severity.WARNING,
          name + " has a stalled disk and does not vote: check the disk",
          "quorate status"));
    } else if (pd.getJoining()) {
      problems.add(new Problem(
          Problem.Severity.WARNING,
          name + " has a new data directory and does not vote yet",
          "quorate status"));
    }
  }

  private static void addDisk(List<Problem> problems, long id, StoreStats stats) {
    String name = "store " + id;
    if (stats.getDiskStalled()) {
      problems.add(new Problem(
          Problem.Severity.WARNING,
          name + " has a stalled disk and serves no region: check the disk",
          "quorate store why " + id));
    }
    long available = stats.getAvailableBytes();
    long reserve = stats.getReserveBytes();
    if (stats.getOutOfSpace()) {
      problems.add(new Problem(
          Problem.Severity.CRITICAL,
          name + " is out of disk space and refuses writes: free space, or move its replicas away",
          "quorate store drain " + id));
    } else if (reserve > 0 && available < RESERVES_LEFT * reserve) {
      problems.add(new Problem(
          Problem.Severity.WARNING,
          name + " is nearly out of disk space: " + (available >> 20)
              + " MiB left, it refuses writes below " + (reserve >> 20) + " MiB",
          "quorate store drain " + id));
    }
  }
}

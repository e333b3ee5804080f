package io.quorate.health;

import io.quorate.health.Problem.Severity;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.BlockingBarrier;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.OptionConflict;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Lists what needs attention in a cluster. For a single use. */
final class Problems {
  /** A store with less free space than this many reserves is nearly full. */
  private static final int RESERVES_LEFT = 2;

  private final List<Problem> found = new ArrayList<>();

  private Problems() {}

  /** Returns the problems, the worst first. */
  static List<Problem> of(
      ListStoresResponse cluster, Stores stores, List<RegionState> regions, RegionTotals totals) {
    Problems problems = new Problems();
    int awaited = cluster.getReplication().getBootstrapStores();
    if (awaited > 0) {
      problems.add(
          Severity.CRITICAL,
          cluster.getStoresCount() + " of " + awaited
              + " stores have joined; the first regions are created when all have",
          "quorate store run --pd …");
    }
    if (awaited == 0) {
      problems.addGaps(regions, stores);
    }
    problems.addRegions(regions, totals);
    SickStores sick = SickStores.of(cluster.getStoresList());
    stores.ids().stream()
        .filter(id -> !stores.isGone(id))
        .forEach(id -> problems.addStore(stores, sick, regions, id));
    cluster.getStoresList().stream()
        .filter(ClosedClientPorts.of(cluster.getStoresList())::includes)
        .forEach(problems::addClosedClientPort);
    StoreNames names = new StoreNames(cluster.getStoresList());
    cluster.getPlacementMembersList().forEach(pd -> problems.addPd(pd, names));
    cluster.getMemberDisksList().forEach(problems::addPdDisk);
    ServerMembers.of(cluster).forEach(server -> problems.addServer(server, stores));
    problems.addEvenGroup(cluster);
    cluster.getOptionConflictsList().forEach(problems::addConflict);
    cluster
        .getClosedNamespacesList()
        .forEach(info -> problems.addCopy(info, cluster.getNamespace().getInfo().getId()));
    if (cluster.getNamespace().getInfo().getNoSpace()) {
      problems.add(
          Severity.CRITICAL,
          "the keys have reached their quota, and writes are refused: delete keys, or raise the quota",
          "quorate namespace list");
    }
    cluster
        .getBlockingBarriersList()
        .forEach(barrier ->
            problems.addBarrier(barrier, cluster.getNamespace().getInfo().getId()));
    cluster
        .getSilentArchivesList()
        .forEach(archive ->
            problems.addArchive(archive, cluster.getNamespace().getInfo().getId()));
    return problems.found.stream()
        .sorted(Comparator.comparing(Problem::severity))
        .toList();
  }

  private void add(Severity severity, String message, String command) {
    found.add(new Problem(severity, message, command));
  }

  /** Each restart that changes an option passes through this state, so it changes no exit code. */
  private void addConflict(OptionConflict conflict) {
    found.add(new Problem(
        Severity.WARNING,
        conflict.getProcess() + " has the option --" + conflict.getName() + " '"
            + conflict.getGiven() + "', but the cluster keeps '" + conflict.getValue()
            + "': remove the option, or change the setting",
        "quorate settings list",
        /* early= */ true));
  }

  /** The copy into another namespace leaves the caller's own one healthy. */
  private void addCopy(NamespaceInfo closed, int own) {
    InboundCopy copy = closed.getCopy();
    boolean other = closed.getId() != own;
    found.add(new Problem(
        other ? Severity.NOTICE : Severity.CRITICAL,
        InboundCopies.describe(copy) + (other ? " into namespace " + closed.getName() : "")
            + " has not finished, and " + (InboundCopies.isReadOnly(copy) ? "writes" : "clients")
            + " are refused: wait for it, or end it if its command has stopped",
        InboundCopies.advice(copy),
        /* early= */ other));
  }

  /** The lack of space is a problem of its own, so this one changes no exit code. */
  private void addBarrier(BlockingBarrier barrier, int own) {
    found.add(new Problem(
        Severity.WARNING,
        "space is short, and the GC barrier of '" + barrier.getOwner()
            + "' keeps the history since revision " + barrier.getRevision()
            + ": start its owner again, or release the barrier and make a new copy",
        release(barrier, own),
        /* early= */ true));
  }

  private void addArchive(BlockingBarrier heartbeat, int own) {
    add(
        Severity.WARNING,
        "the " + heartbeat.getOwner()
            + " has stopped, is behind, or cannot store the changes of namespace "
            + heartbeat.getNamespace()
            + ": start it or read its log. If it has ended for good, release it",
        release(heartbeat, own));
  }

  private static String release(BlockingBarrier barrier, int own) {
    return "quorate safepoint release '" + barrier.getName().replace("'", "'\\''") + "'"
        + (barrier.getNamespaceId() == own ? "" : " --namespace " + barrier.getNamespace());
  }

  /** A rebuilt PD knows only the regions that have had a leader since. */
  private void addGaps(List<RegionState> regions, Stores stores) {
    if (stores.ids().stream()
            .anyMatch(id -> stores.isGone(id) && stores.state(id) != StoreState.RETIRED)
        && !RangeSet.of(
                regions.stream().map(region -> region.descriptor().range()).toList())
            .covers(KeyRange.ALL)) {
      add(
          Severity.CRITICAL,
          "some keys belong to no known region: they cannot be read or written",
          "quorate recover show");
    }
  }

  private void addRegions(List<RegionState> regions, RegionTotals totals) {
    addRegions(
        regions.stream().filter(region -> !region.led()).toList(),
        Severity.CRITICAL,
        "without a leader: their keys cannot be read or written");
    addRegions(
        regions.stream().filter(RegionState::readOnly).toList(),
        Severity.CRITICAL,
        "read-only, because a store is out of disk space");
    addRegions(
        regions.stream()
            .filter(region -> region.led() && !region.down().isEmpty())
            .toList(),
        Severity.WARNING,
        "with a replica that does not respond");
    addRegions(
        regions.stream().filter(totals::isIncomplete).toList(),
        Severity.WARNING,
        "with a missing replica");
  }

  private void addRegions(List<RegionState> affected, Severity severity, String what) {
    if (!affected.isEmpty()) {
      add(
          severity,
          affected.size() + (affected.size() == 1 ? " region " : " regions ") + what,
          "quorate region why " + affected.get(0).descriptor().id());
    }
  }

  private void addStore(Stores stores, SickStores sick, List<RegionState> regions, long id) {
    StoreStatus store = stores.status(id);
    String name = "store " + id;
    String why = "quorate store why " + id;
    if (stores.state(id) == StoreState.DRAINING) {
      // A store keeps a removed replica for a while, so its own count falls late.
      long remaining = regions.stream()
          .filter(region -> region.descriptor().peerOn(new StoreId(id)).isPresent())
          .count();
      add(Severity.NOTICE, name + " is draining: " + remaining + " replicas remain", why);
    } else if (stores.state(id) == StoreState.MAINTENANCE) {
      add(
          Severity.NOTICE,
          name + " is in maintenance: its regions are not repaired",
          "quorate store maintenance " + id + " --off");
    }
    if (!stores.isRunning(id)) {
      add(
          Severity.WARNING,
          name + " at " + store.getStore().getClientAddress() + " has sent no heartbeat for "
              + store.getSilenceMs() / 1_000 + " s: start it again, or drain it if it is lost",
          why);
      return;
    }
    if (store.getStats().getStarting()) {
      add(Severity.WARNING, name + " has not caught up since its start", why);
    }
    if (store.getStats().getUnreachable()) {
      add(
          Severity.WARNING,
          "no other store reaches " + name + " at " + store.getStore().getPeerAddress()
              + ": check its peer port",
          why);
    }
    // The other stores serve for it, so it must not block an upgrade or a restart.
    sick.symptom(store.getStats())
        .ifPresent(symptom -> found.add(
            new Problem(Severity.WARNING, name + " is sick: " + symptom, why, /* early= */ true)));
    addDisk(id, store.getStats());
    for (String account : store.getStats().getRequests().getRefusingAccountsList()) {
      // One client can cause this, so it must not block an upgrade or a restart.
      found.add(new Problem(
          Severity.WARNING,
          name + " keeps refusing memory for " + account + ": reduce the load, or raise --memory",
          why,
          /* early= */ true));
    }
  }

  private void addClosedClientPort(StoreStatus store) {
    long id = store.getStore().getStoreId();
    add(
        Severity.WARNING,
        "clients do not reach store " + id + " at " + store.getStore().getClientAddress()
            + ": check its client port",
        "quorate store why " + id);
  }

  private void addDisk(long id, StoreStats stats) {
    String name = "store " + id;
    if (stats.getDiskStalled()) {
      add(
          Severity.WARNING,
          name + " has a stalled disk and serves no region: check the disk",
          "quorate store why " + id);
    }
    long available = stats.getAvailableBytes();
    long reserve = stats.getReserveBytes();
    if (stats.getOutOfSpace()) {
      add(
          Severity.CRITICAL,
          name + " is out of disk space and refuses writes: free space, or move its replicas away",
          "quorate store drain " + id);
    } else if (reserve > 0 && available < RESERVES_LEFT * reserve) {
      found.add(new Problem(
          Severity.WARNING,
          name + " is nearly out of disk space: " + (available >> 20)
              + " MiB left, it refuses writes below " + (reserve >> 20) + " MiB",
          "quorate store drain " + id,
          /* early= */ true));
    }
  }

  private void addPd(MemberStatus pd, StoreNames names) {
    if (ServerMembers.isVoter(pd) && !pd.getUp()) {
      String name = names.at(pd.getAddress());
      addPd(
          pd.getMemberId(),
          "at " + pd.getAddress() + " is unavailable" + (name.isEmpty() ? "" : ", on " + name));
    }
  }

  /** Only an operator chooses an even number of voters, which survives no more than one fewer. */
  private void addEvenGroup(ListStoresResponse cluster) {
    int size = new PlacementVoters(cluster).target();
    long servers = cluster.getServersList().stream()
        .filter(server -> server.getRole() == Role.VOTER && server.getStoreId() != 0)
        .count();
    if (size == 2 && servers > 2) {
      add(
          Severity.WARNING,
          "only 2 placement drivers vote, so the failure of one stops all writes",
          "quorate pd resize 3");
    } else if (size > 0 && size % 2 == 0) {
      found.add(new Problem(
          Severity.NOTICE,
          size + " placement drivers survive no more failures than " + (size - 1),
          "quorate pd resize " + (size - 1),
          /* early= */ true));
    }
  }

  private void addPdDisk(MemberDisk pd) {
    if (pd.getStalled()) {
      addPd(pd.getMemberId(), "has a stalled disk and does not vote: check the disk");
    } else if (pd.getJoining()) {
      addPd(pd.getMemberId(), "has a new data directory and does not vote yet");
    } else if (pd.getFull()) {
      addPd(pd.getMemberId(), "is out of disk space: free space");
    }
  }

  private void addPd(long id, String what) {
    add(Severity.WARNING, "placement driver " + id + " " + what, "quorate pd list");
  }

  private void addServer(ServerMember server, Stores stores) {
    String id = Long.toHexString(server.getMemberId());
    String remove = "etcdctl member remove " + id;
    if (server.getStoreId() == 0) {
      add(Severity.WARNING, "member " + id + " was added, but has not started", remove);
    } else if (server.getRole() == Role.LEARNER) {
      add(
          Severity.NOTICE,
          "server " + server.getName() + " is a learner and does not vote",
          "etcdctl member promote " + id);
    } else if (server.getRole() == Role.VOTER
        && stores.state(server.getStoreId()) == StoreState.RETIRED) {
      found.add(new Problem(
          Severity.NOTICE,
          "server " + server.getName()
              + " has a placement driver, but its store is retired: keep it running until another server has taken its vote",
          remove,
          /* early= */ true));
    }
  }
}

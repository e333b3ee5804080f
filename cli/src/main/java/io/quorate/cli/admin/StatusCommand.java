package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.OracleState;
import io.quorate.client.placement.PlacementClient;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate status}. */
@Command(
    name = "status",
    description =
        "Prints the health of the cluster. Exits with 1 if a store is not up, a region has no leader or rejects writes, a disk is full or stalled, or a placement driver does not vote.")
public final class StatusCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  private record State(
      MembersResponse members,
      OracleState oracle,
      List<Long> unavailablePds,
      List<MemberDisk> disks,
      List<StoreStatus> stores,
      List<Located> regions) {
    long up() {
      return stores.stream()
          .filter(each -> each.getStore().getState() == StoreState.UP)
          .count();
    }

    long led() {
      return regions.stream().filter(Located::isLed).count();
    }

    long readOnly() {
      return regions.stream().filter(Located::isReadOnly).count();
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
      return stores.stream()
          .filter(each -> each.getStore().getState() != StoreState.DISCONNECTED
              && each.getStore().getState() != StoreState.DOWN)
          .filter(each -> affected.test(each.getStats()))
          .map(each -> each.getStore().getStoreId())
          .toList();
    }

    /** Returns the ids of the affected placement drivers. */
    List<Long> pds(Predicate<MemberDisk> affected) {
      return disks.stream().filter(affected).map(MemberDisk::getMemberId).toList();
    }

    boolean bootstrapped() {
      return members.getBootstrapped();
    }

    boolean healthy() {
      return bootstrapped()
          && unavailablePds.isEmpty()
          && up() == stores.size()
          && led() == regions.size()
          && readOnly() == 0
          && full().isEmpty()
          && stalled().isEmpty()
          && pds(disk -> disk.getFull() || disk.getStalled() || disk.getJoining())
              .isEmpty();
    }
  }

  @Override
  public Integer call() {
    State state = cluster.withPlacement(StatusCommand::request);
    output.print(json(state), out -> {
      MembersResponse members = state.members;
      out.printf(
          "cluster   %016x, feature level %d%n",
          members.getEnvelope().getClusterId(), members.getFeatureLevel());
      members
          .getMembersList()
          .forEach(pd -> out.println("pd        " + pd.getMemberId() + " at " + pd.getAddress()
              + (pd.getMemberId() == members.getLeaderId()
                  ? ", leads in term " + members.getTerm()
                  : "")
              + (state.unavailablePds.contains(pd.getMemberId()) ? ", unavailable" : "")
              + disk(pd, state.disks)));
      if (!state.bootstrapped()) {
        out.println("waiting   for stores: " + members.getJoinedStores() + " of "
            + members.getBootstrapStores() + " joined");
      }
      out.println("stores    " + state.up() + " of " + state.stores.size() + " up"
          + (state.full().isEmpty() ? "" : ", out of disk space: " + state.full())
          + (state.stalled().isEmpty() ? "" : ", disk stalled: " + state.stalled()));
      out.println("regions   " + state.led() + " of " + state.regions.size() + " with a leader"
          + (state.readOnly() == 0
              ? ""
              : ", " + state.readOnly() + " read-only for lack of disk space"));
      out.println(
          "revision  " + state.oracle.revision() + ", compacted " + state.oracle.compacted());
    });
    return state.healthy() ? ExitCode.OK : ExitCode.NO;
  }

  private static String disk(PlacementMember pd, List<MemberDisk> disks) {
    return disks.stream()
        .filter(disk -> disk.getMemberId() == pd.getMemberId())
        .findFirst()
        .map(disk -> ", " + (disk.getAvailable() >> 20) + " MiB free"
            + (disk.getFull() ? ", out of disk space" : "")
            + (disk.getStalled() ? ", disk stalled" : "")
            + (disk.getJoining() ? ", does not vote before it has caught up" : ""))
        .orElse("");
  }

  private static State request(PlacementClient placement) {
    MembersResponse members = placement.members().join();
    return new State(
        members,
        members.getBootstrapped() ? placement.oracle().current().join() : OracleState.NONE,
        placement.unavailableMembers().join(),
        placement.listMemberDisks().join(),
        // Retired stores no longer belong to the cluster.
        placement.listStores().join().stream()
            .filter(each -> each.getStore().getState() != StoreState.RETIRED)
            .toList(),
        members.getBootstrapped() ? RegionListCommand.all(placement) : List.of());
  }

  private static Map<String, Object> json(State state) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("cluster", String.format("%016x", state.members.getEnvelope().getClusterId()));
    json.put("healthy", state.healthy());
    json.put("bootstrapped", state.bootstrapped());
    json.put("feature_level", state.members.getFeatureLevel());
    json.put("pd_leader", state.members.getLeaderId());
    json.put("pd_term", state.members.getTerm());
    Map<String, String> pds = new LinkedHashMap<>();
    for (PlacementMember member : state.members.getMembersList()) {
      pds.put(Long.toString(member.getMemberId()), member.getAddress());
    }
    json.put("pds", pds);
    json.put("pds_unavailable", state.unavailablePds);
    Map<String, Long> free = new LinkedHashMap<>();
    state.disks.forEach(disk -> free.put(Long.toString(disk.getMemberId()), disk.getAvailable()));
    json.put("pds_available_bytes", free);
    json.put("pds_out_of_space", state.pds(MemberDisk::getFull));
    json.put("pds_disk_stalled", state.pds(MemberDisk::getStalled));
    json.put("pds_joining", state.pds(MemberDisk::getJoining));
    json.put("stores", state.stores.size());
    json.put("stores_up", state.up());
    json.put("regions", state.regions.size());
    json.put("regions_led", state.led());
    json.put("regions_read_only", state.readOnly());
    json.put("stores_out_of_space", state.full());
    json.put("stores_disk_stalled", state.stalled());
    json.put("revision", state.oracle.revision());
    json.put("compacted", state.oracle.compacted());
    return json;
  }
}

package io.quorate.cli.admin;

import io.quorate.cli.option.ClientOptions;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import io.quorate.model.Wire;
import io.quorate.proto.RecoveryResponse;
import io.quorate.proto.ReplicaReport;
import io.quorate.proto.StuckRegion;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints regions without a majority, as a table or as JSON. */
final class RecoveryTable {
  private final ClientOptions cluster;

  /** @param cluster determines how keys are printed */
  RecoveryTable(ClientOptions cluster) {
    this.cluster = cluster;
  }

  void print(PrintWriter out, RecoveryFindings found) {
    print(out, found.stuck());
    printServers(out, found);
    found.unreadable().forEach(range -> out.println("cannot be read: " + keys(range)));
    List<KeyRange> missing = found.missing();
    missing.forEach(range -> out.println("only the lost stores or a backup have: " + keys(range)));
    if (!found.unreadable().stream().allMatch(RangeSet.of(missing)::covers)) {
      out.println("stores that are not lost may have " + (missing.isEmpty() ? "these" : "the other")
          + " keys: keep their directories, and run 'quorate status' and 'quorate region why'");
    }
  }

  private void print(PrintWriter out, RecoveryResponse found) {
    String lost = found.getLostStoresList().isEmpty()
        ? "no store is lost"
        : "lost stores: "
            + found.getLostStoresList().stream()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    out.println(lost + "; regions without a majority: " + found.getStuck());
    if (found.getStuck() == 0) {
      return;
    }
    out.println("newest revision that any store reported: " + found.getHighestRevision());
    Table table = new Table("%-8s %-12s %-17s %-40s %s")
        .row("region", "state", "acknowledged", "survivors (store: log, revision)", "keys");
    found
        .getRegionsList()
        .forEach(region -> table.row(
            region.getRegion().getRegionId(),
            region.getState(),
            "may be missing",
            region.getSurvivorsList().stream()
                .map(RecoveryTable::survivor)
                .collect(Collectors.joining("; ")),
            keys(Wire.range(region.getRegion().getRange()))
                + (region.getNote().isEmpty() ? "" : "  " + region.getNote())));
    table.print(out);
    if (found.getStuck() > found.getRegionsCount()) {
      out.println("… and " + (found.getStuck() - found.getRegionsCount()) + " more");
    }
  }

  /** Names the servers of the listed stores, since m2 need not be store 2. */
  private static void printServers(PrintWriter out, RecoveryFindings found) {
    Stream<Long> survivors = found.stuck().getRegionsList().stream()
        .flatMap(region -> region.getSurvivorsList().stream())
        .map(ReplicaReport::getStoreId);
    String servers = Stream.concat(found.stuck().getLostStoresList().stream(), survivors)
        .distinct()
        .sorted()
        .filter(store -> !found.names().of(store).isEmpty())
        .map(store -> found.names().of(store) + " is store " + store)
        .collect(Collectors.joining(", "));
    if (!servers.isEmpty()) {
      out.println("servers: " + servers);
    }
  }

  private static String survivor(ReplicaReport survivor) {
    return "s" + survivor.getStoreId() + ": " + survivor.getLogTerm() + "/" + survivor.getLogIndex()
        + ", " + survivor.getRevision();
  }

  private String keys(KeyRange range) {
    return "[" + cluster.text(range.start()) + ", "
        + (range.isUnbounded() ? "∞" : cluster.text(range.end())) + ")";
  }

  Map<String, Object> json(RecoveryFindings findings) {
    RecoveryResponse found = findings.stuck();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("lost_stores", List.copyOf(found.getLostStoresList()));
    json.put("stuck", found.getStuck());
    json.put("highest_revision", found.getHighestRevision());
    json.put("regions", found.getRegionsList().stream().map(this::json).toList());
    json.put("unreadable", findings.unreadable().stream().map(this::json).toList());
    json.put("missing", findings.missing().stream().map(this::json).toList());
    return json;
  }

  private Map<String, Object> json(KeyRange range) {
    Map<String, Object> json = new LinkedHashMap<>();
    cluster.put(json, "start", range.start());
    cluster.put(json, "end", range.end());
    return json;
  }

  private Map<String, Object> json(StuckRegion region) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("region", region.getRegion().getRegionId());
    json.putAll(json(Wire.range(region.getRegion().getRange())));
    json.put("state", region.getState().name());
    json.put("writes_may_be_lost", region.getWritesMayBeLost());
    json.put("note", region.getNote());
    json.put(
        "survivors",
        region.getSurvivorsList().stream()
            .map(survivor -> Map.of(
                "store", survivor.getStoreId(),
                "replica", survivor.getReplicaId(),
                "log_term", survivor.getLogTerm(),
                "log_index", survivor.getLogIndex(),
                "applied_index", survivor.getAppliedIndex(),
                "revision", survivor.getRevision()))
            .toList());
    return json;
  }
}

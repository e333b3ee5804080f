package io.quorate.cli.admin;

import io.quorate.cli.option.ClientOptions;
import io.quorate.client.placement.Located;
import io.quorate.console.json.RegionJson;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.StoreNames;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints regions as a table or as JSON. */
final class RegionTable {
  private final ClientOptions cluster;

  /** Names of the namespaces by id; empty if no boundary has the prefix of one. */
  private final Map<Integer, String> namespaces;

  /**
   * Reads the names of the namespaces from the cluster, if the regions need them.
   *
   * @param cluster also determines how keys are printed
   */
  RegionTable(ClientOptions cluster, List<Located> regions) {
    this.cluster = cluster;
    boolean prefixed = regions.stream()
        .anyMatch(each -> NamespaceKeys.of(each.region().range()) != NamespaceKeys.DEFAULT);
    this.namespaces = prefixed
        ? cluster.withOperator(client -> client.namespaces().list().join().stream()
            .map(NamespaceStatus::getInfo)
            .collect(Collectors.toMap(NamespaceInfo::getId, NamespaceInfo::getName)))
        : Map.of();
  }

  void print(PrintWriter out, List<LocatedRegion> regions, StoreNames names) {
    Table table = new Table("%-8s %-7s %-7s %-10s %-22s %s")
        .row("region", "epoch", "leader", Table.text("bytes", "size"), "replicas", "keys")
        .last("servers");
    for (LocatedRegion message : regions) {
      Located each = Located.of(message);
      table
          .row(
              each.region().id(),
              each.region().epoch(),
              each.leader()
                  .filter(peer -> each.isLed())
                  .map(peer -> "s" + peer.store())
                  .orElse("-"),
              message.getRestricted() ? "-" : Table.bytes(each.approximateBytes()),
              each.region().peers().stream().map(Peer::toString).collect(Collectors.joining(" ")),
              keys(each.region().range(), message)
                  + (each.isReadOnly() ? " read-only: a store is out of disk space" : ""))
          .last(names.legendOf(each.region().peers().stream()
              .map(peer -> "s" + peer.store())
              .collect(Collectors.joining(" "))));
    }
    table.print(out);
  }

  /** Prints the results of the last consistency checks. */
  void printChecks(PrintWriter out, List<Located> regions) {
    Table table = new Table("%-8s %-10s %-10s %-18s %-10s %-24s %s")
        .row("region", "entry", "revision", "sum", "versions", "at", "replicas down");
    regions.forEach(each -> each.check()
        .ifPresent(check -> table.row(
            each.region().id(),
            check.getIndex(),
            check.getRevision(),
            Long.toHexString(check.getSum()),
            check.getCount(),
            Instant.ofEpochMilli(check.getAtMs()),
            each.down().isEmpty() ? "-" : each.down())));
    table.print(out);
    regions.forEach(each -> each.check().ifPresent(check -> {
      String region = "region " + each.region().id();
      check
          .getFailedList()
          .forEach(failed -> out.println(
              region + ", replica " + failed.getReplicaId() + ": " + failed.getFailure()));
      if (check.getWaitingReplicasCount() > 0) {
        out.println(region + ": no result from replicas " + check.getWaitingReplicasList());
      }
    }));
  }

  /** Returns the keys as their namespace sees them, after its name unless it is the default. */
  private String keys(KeyRange range, LocatedRegion message) {
    int namespace = NamespaceKeys.of(range);
    if (NamespaceKeys.isUnused(range)) {
      return "reserved for new namespaces";
    }
    if (namespace != NamespaceKeys.DEFAULT && !namespaces.containsKey(namespace)) {
      return "of a dropped namespace";
    }
    int prefix = NamespaceKeys.prefix(namespace).length();
    boolean last = range.isUnbounded() || NamespaceKeys.ofKey(range.end()) != namespace;
    return (namespace == NamespaceKeys.DEFAULT ? "" : namespaces.get(namespace) + ": ") + "["
        + (message.getStartHidden() ? "…" : text(range.start(), prefix)) + ", "
        + (last ? "∞" : message.getEndHidden() ? "…" : text(range.end(), prefix)) + ")";
  }

  private String text(Bytes stored, int prefix) {
    return cluster.text(stored.slice(prefix, stored.length()));
  }

  Map<String, Object> json(LocatedRegion message) {
    return RegionJson.withinRights(json(Located.of(message)), message);
  }

  Map<String, Object> json(Located located) {
    return RegionJson.of(located, cluster::put);
  }
}

package io.quorate.console.json;

import io.quorate.client.json.BytesWriter;
import io.quorate.client.placement.Located;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.RegionCheck;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A region as JSON. Stateless. */
public final class RegionJson {
  private RegionJson() {}

  /** All that is known of it. */
  public static Map<String, Object> of(Located located, BytesWriter bytes) {
    Map<String, Object> json = new LinkedHashMap<>();
    addDescriptor(json, located, bytes);
    json.put("available", located.isLed());
    json.put("read_only", located.isReadOnly());
    json.put("term", located.term());
    json.put("applied_index", located.appliedIndex());
    json.put("bytes", located.approximateBytes());
    json.put("keys", located.approximateKeys());
    json.put(
        "replicas",
        located.region().peers().stream()
            .map(peer -> Map.of(
                "store",
                peer.store().value(),
                "replica",
                peer.replica(),
                "role",
                peer.role().name()))
            .toList());
    json.put("down", List.copyOf(located.down()));
    json.put("pending", List.copyOf(located.pending()));
    located.check().ifPresent(check -> json.put("check", check(check)));
    return json;
  }

  /** Removes from the JSON of a region what its caller may not read. */
  public static Map<String, Object> withinRights(Map<String, Object> json, LocatedRegion message) {
    if (message.getRestricted()) {
      json.put("restricted", true);
    }
    Map.of("start", message.getStartHidden(), "end", message.getEndHidden())
        .forEach((border, hidden) -> {
          if (hidden) {
            json.keySet().removeIf(name -> name.startsWith(border));
            json.put(border + "_hidden", true);
          }
        });
    return json;
  }

  /** What a table of thousands of regions shows. */
  public static Map<String, Object> row(LocatedRegion message) {
    Located located = Located.of(message);
    Map<String, Object> json = new LinkedHashMap<>();
    addDescriptor(json, located, BytesWriter.TEXT);
    json.put("state", state(located));
    json.put("bytes", located.approximateBytes());
    json.put("keys", located.approximateKeys());
    json.put(
        "stores",
        located.region().peers().stream().map(peer -> peer.store().value()).toList());
    if (message.getUncounted()) {
      json.put("uncounted", true);
    }
    if (located.traffic().getReadKeys() > 0) {
      json.put("read_keys_per_second", located.traffic().getReadKeys());
    }
    if (located.traffic().getWrittenKeys() > 0) {
      json.put("written_keys_per_second", located.traffic().getWrittenKeys());
    }
    return withinRights(json, message);
  }

  private static String state(Located located) {
    if (!located.isLed()) {
      return "leaderless";
    }
    if (located.isReadOnly()) {
      return "read_only";
    }
    if (!located.down().isEmpty()) {
      return "replica_down";
    }
    return located.pending().isEmpty() ? "ok" : "replica_behind";
  }

  private static void addDescriptor(Map<String, Object> json, Located located, BytesWriter bytes) {
    json.put("region", located.region().id().value());
    bytes.put(json, "start", located.region().range().start());
    bytes.put(json, "end", located.region().range().end());
    json.put("epoch", located.region().epoch().toString());
    located
        .leader()
        .filter(peer -> located.isLed())
        .ifPresent(peer -> json.put("leader_store", peer.store().value()));
  }

  private static Map<String, Object> check(RegionCheck check) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("entry", check.getIndex());
    json.put("revision", check.getRevision());
    json.put("sum", Long.toHexString(check.getSum()));
    json.put("versions", check.getCount());
    json.put("at", Instant.ofEpochMilli(check.getAtMs()).toString());
    json.put("waiting_replicas", List.copyOf(check.getWaitingReplicasList()));
    Map<String, String> failed = new LinkedHashMap<>();
    check
        .getFailedList()
        .forEach(
            replica -> failed.put(Long.toString(replica.getReplicaId()), replica.getFailure()));
    json.put("failed_replicas", failed);
    return json;
  }
}

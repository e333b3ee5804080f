package io.quorate.console.api;

import io.quorate.client.QuorateClient;
import io.quorate.client.placement.HealthQuery;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.OracleState;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.json.OperatorJson;
import io.quorate.console.json.RequestsJson;
import io.quorate.console.json.StoreJson;
import io.quorate.health.ClusterHealth;
import io.quorate.health.Problem;
import io.quorate.model.StoreId;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.SchedulersResponse;
import io.quorate.proto.StoreStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The cluster as a whole. Thread-safe. */
final class OverviewService {
  private static final long ENDED_OPERATORS_MAX = 200;

  /** Health, processes, and the sums over all regions. */
  Object show(QuorateClient client) {
    PlacementClient placement = client.placement();
    MembersResponse members = placement.members().join();
    boolean ready = members.getBootstrapped();
    CompletableFuture<List<StoreStatus>> stores = placement.listStores();

    List<LocatedRegion> messages = ready ? placement.listAllRegionMessages().join() : List.of();
    List<Located> regions = messages.stream().map(Located::of).toList();
    OracleState oracle = ready ? placement.oracle().current().join() : OracleState.NONE;
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(
        "cluster", String.format(Locale.ROOT, "%016x", members.getEnvelope().getClusterId()));
    json.put("feature_level", members.getFeatureLevel());
    json.put("revision", oracle.revision());
    json.put("compacted", oracle.compacted());
    json.put("health", health(HealthQuery.request(placement, members, regions)));
    json.put("pds", pds(members));
    json.put(
        "stores", stores.join().stream().map(store -> withLoad(store, regions)).toList());
    json.put(
        "regions",
        sums(regions, messages.stream().filter(LocatedRegion::getUncounted).count()));
    return json;
  }

  /** A store with what the regions that it leads serve. */
  private static Map<String, Object> withLoad(StoreStatus store, List<Located> regions) {
    double reads = 0;
    double writes = 0;
    for (Located region : regions) {
      if (region
          .leader()
          .filter(peer -> peer.store().value() == store.getStore().getStoreId())
          .isPresent()) {
        reads += region.traffic().getReadKeys();
        writes += region.traffic().getWrittenKeys();
      }
    }
    Map<String, Object> json = StoreJson.of(store);
    json.put("read_keys_per_second", reads);
    json.put("written_keys_per_second", writes);
    json.put("uptime_ms", store.getStats().getUptimeMs());
    json.put("round_trip_micros", new TreeMap<>(store.getStats().getRoundTripMicrosMap()));
    json.put("requests", RequestsJson.of(store.getStats().getRequests()));
    StoreJson.addName(json, store);
    return json;
  }

  /**
   * One store with its recent requests and what PD plans for it. What the user may not see is left
   * out.
   */
  Object store(ApiRequest request, QuorateClient client) {
    long id = request.number("store");
    PlacementClient placement = client.placement();
    StoreStatus store = placement.listStores().join().stream()
        .filter(status -> status.getStore().getStoreId() == id)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("store " + id + " is unknown"));
    Map<String, Object> json = withLoad(store, placement.listAllRegions().join());
    Permitted.put(json, "why", placement.admin().why(new StoreId(id)));
    return json;
  }

  private static Map<String, Object> health(ClusterHealth health) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("state", health.state());
    json.put("summary", health.summary());
    json.put("failures_survived", health.majorities().failuresSurvived());
    json.put(
        "problems", health.problems().stream().map(OverviewService::problem).toList());
    json.put("failures_intended", health.failuresIntended());
    health.capacity().ifPresent(text -> json.put("capacity", text));
    return json;
  }

  private static Map<String, Object> problem(Problem problem) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("severity", problem.severity().name().toLowerCase(Locale.ROOT));
    json.put("message", problem.message());
    json.put("command", problem.command());
    return json;
  }

  private static List<Map<String, Object>> pds(MembersResponse members) {
    return members.getMembersList().stream()
        .map(member -> Map.<String, Object>of(
            "pd",
            member.getMemberId(),
            "address",
            member.getAddress(),
            "leader",
            member.getMemberId() == members.getLeaderId()))
        .toList();
  }

  private static Map<String, Object> sums(List<Located> regions, long uncounted) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("total", regions.size());
    json.put("led", regions.stream().filter(Located::isLed).count());
    json.put("read_only", regions.stream().filter(Located::isReadOnly).count());
    json.put("bytes", regions.stream().mapToLong(Located::approximateBytes).sum());
    json.put("keys", regions.stream().mapToLong(Located::approximateKeys).sum());
    json.put("uncounted", uncounted);
    return json;
  }

  Object stores(ApiRequest request, QuorateClient client) {
    return Map.of(
        "stores",
        client.placement().listStores().join().stream().map(StoreJson::named).toList());
  }

  /** When which revision was the newest, the oldest first: tells how old a version is. */
  Object ages(ApiRequest request, QuorateClient client) {
    return Map.of(
        "ages",
        client.placement().history().show().join().getAgesList().stream()
            .map(age -> Map.of("revision", age.getRevision(), "age_ms", age.getAgeMs()))
            .toList());
  }

  /** Running operators, then the newest that have ended, and the data left to move. */
  Object operators(ApiRequest request, QuorateClient client) {
    int ended = (int) Math.min(ENDED_OPERATORS_MAX, request.number("ended", 20));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put(
        "operators",
        client.placement().admin().listOperators(ended).join().stream()
            .map(OperatorJson::of)
            .toList());
    SchedulersResponse schedulers = client.placement().admin().listSchedulers().join();
    if (schedulers.hasMovesLeft()) {
      json.put("moves", OperatorJson.of(schedulers.getMovesLeft()));
    }
    return json;
  }
}

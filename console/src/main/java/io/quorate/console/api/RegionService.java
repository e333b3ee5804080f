package io.quorate.console.api;

import io.quorate.client.QuorateClient;
import io.quorate.client.json.BytesWriter;
import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.console.http.ApiRequest;
import io.quorate.console.json.OperatorJson;
import io.quorate.console.json.RegionJson;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.OperatorStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Regions: list, explain and change. Thread-safe. */
final class RegionService {
  private static final int ENDED_OPERATORS_MAX = 200;

  Object list(QuorateClient client) {
    return Map.of(
        "regions",
        client.placement().listAllRegionMessages().join().stream()
            .map(RegionJson::row)
            .toList());
  }

  /** One region with what PD plans for it. What the user may not see is left out. */
  Object show(ApiRequest request, QuorateClient client) {
    RegionId id = region(request);
    LocatedRegion region = lookUp(client, id);
    AdminClient admin = client.placement().admin();
    CompletableFuture<List<String>> reason = admin.why(id);
    CompletableFuture<List<OperatorStatus>> operators = admin.listOperators(ENDED_OPERATORS_MAX);
    Map<String, Object> json =
        RegionJson.withinRights(RegionJson.of(Located.of(region), BytesWriter.TEXT), region);
    json.put("uncounted", region.getUncounted());
    Permitted.put(json, "why", reason);
    Permitted.put(
        json,
        "operators",
        operators.thenApply(all -> all.stream()
            .filter(operator -> operator.getRegionId() == id.value())
            .map(OperatorJson::of)
            .toList()));
    return json;
  }

  private static LocatedRegion lookUp(QuorateClient client, RegionId id) {
    return client.placement().lookupMessage(id).join().getRegionsList().stream()
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(
            "region " + id + " is unknown: it was merged, or never existed"));
  }

  private static RegionId region(ApiRequest request) {
    return new RegionId(request.number("region"));
  }

  /** At a key of the region's namespace, or in the middle of the region's data. */
  Object split(ApiRequest request, QuorateClient client) {
    Optional<Bytes> key = request.bytes("key").filter(bytes -> !bytes.isEmpty());
    if (key.isEmpty()) {
      return ordered(client.placement().admin().split(region(request), /* scatter= */ false));
    }
    KeyRange range = Located.of(lookUp(client, region(request))).region().range();
    int namespace = NamespaceKeys.of(range);
    if (!range.contains(NamespaceKeys.prefix(namespace).concat(key.get()))) {
      throw new IllegalArgumentException("this key is not in region " + region(request));
    }
    String name = client.namespaces().list().join().stream()
        .map(NamespaceStatus::getInfo)
        .filter(info -> info.getId() == namespace)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("the region belongs to no namespace"))
        .getName();
    try (QuorateClient own = client.namespace(name)) {
      return ordered(own.placement().admin().split(List.of(key.get()), /* scatter= */ false));
    }
  }

  /** Into its left neighbour. */
  Object merge(ApiRequest request, QuorateClient client) {
    return ordered(client.placement().admin().merge(Optional.empty(), region(request)));
  }

  Object transferLeader(ApiRequest request, QuorateClient client) {
    return ordered(client
        .placement()
        .admin()
        .transferLeader(region(request), new StoreId(request.number("store"))));
  }

  Object movePeer(ApiRequest request, QuorateClient client) {
    return ordered(client
        .placement()
        .admin()
        .movePeer(
            region(request),
            new StoreId(request.number("from")),
            new StoreId(request.number("to"))));
  }

  private static Object ordered(CompletableFuture<List<OperatorStatus>> operators) {
    return Map.of("operators", operators.join().stream().map(OperatorJson::of).toList());
  }
}

package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import io.quorate.model.StoreDescriptor;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The zones in which leaders should be. Immutable.
 *
 * @param ofCluster for PD, and for the regions of every namespace without a zone of its own
 * @param byName by the names of namespaces, which need not exist
 * @param byId the same by the ids of those that exist; empty until {@link #resolved}
 */
public record PreferredZones(
    Optional<String> ofCluster, Map<String, String> byName, Map<Integer, String> byId) {
  public static final PreferredZones NONE =
      new PreferredZones(Optional.empty(), Map.of(), Map.of());

  private static final String LABEL = "zone";

  /**
   * @throws IllegalArgumentException unless the items are at most one {@code ZONE}, and one
   *     {@code NAMESPACE=ZONE} for each namespace
   */
  static PreferredZones parse(List<String> items) {
    Map<String, String> zones = new HashMap<>();
    for (String item : items) {
      int sign = item.indexOf('=');
      if (!item.matches("([^=]+=)?[^=]+")
          || zones.put(
                  item.substring(0, Math.max(0, sign)).strip(),
                  item.substring(sign + 1).strip())
              != null) {
        throw new IllegalArgumentException("--preferred-zone is '" + String.join(",", items)
            + "': it must be at most one ZONE, and one NAMESPACE=ZONE for each namespace");
      }
    }
    Optional<String> ofCluster = Optional.ofNullable(zones.remove(""));
    return new PreferredZones(ofCluster, Map.copyOf(zones), Map.of());
  }

  /** Returns the zones with the ids that the names have now. */
  public PreferredZones resolved(NamespaceTable namespaces) {
    Map<Integer, String> ids = new HashMap<>();
    byName.forEach((name, zone) -> (name.equals(NamespaceKeys.DEFAULT_NAME)
            ? Optional.of(NamespaceKeys.DEFAULT)
            : namespaces.find(name).map(NamespaceInfo::getId))
        .ifPresent(id -> ids.put(id, zone)));
    return new PreferredZones(ofCluster, byName, Map.copyOf(ids));
  }

  boolean isEmpty() {
    return ofCluster.isEmpty() && byId.isEmpty();
  }

  Optional<String> of(KeyRange region) {
    return byId.isEmpty()
        ? ofCluster
        : Optional.ofNullable(byId.get(NamespaceKeys.of(region))).or(() -> ofCluster);
  }

  /** Returns whether the region has a preferred zone, and the store is in it. */
  boolean contains(KeyRange region, StoreDescriptor store) {
    return of(region).filter(zone -> isIn(zone, store.labels())).isPresent();
  }

  public static boolean isIn(String zone, Map<String, String> labels) {
    return zone.equals(labels.get(LABEL));
  }
}

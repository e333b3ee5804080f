package io.quorate.console.json;

import io.quorate.health.StoreActivity;
import io.quorate.model.StoreNames;
import io.quorate.proto.StoreStatus;
import java.util.LinkedHashMap;
import java.util.Map;

/** A store with its last heartbeat as JSON. Stateless. */
public final class StoreJson {
  private StoreJson() {}

  public static Map<String, Object> of(StoreStatus status) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("store", status.getStore().getStoreId());
    json.put("state", status.getStore().getState().name());
    json.put("clients", status.getStore().getClientAddress());
    json.put("peers", status.getStore().getPeerAddress());
    json.put("labels", status.getStore().getLabelsMap());
    json.put("regions", status.getStats().getRegionCount());
    json.put("leaders", status.getStats().getLeaderCount());
    json.put("capacity_bytes", status.getStats().getCapacityBytes());
    json.put("used_bytes", status.getStats().getUsedBytes());
    json.put("available_bytes", status.getStats().getAvailableBytes());
    json.put("reserve_bytes", status.getStats().getReserveBytes());
    json.put("out_of_space", status.getStats().getOutOfSpace());
    json.put("disk_stalled", status.getStats().getDiskStalled());
    json.put("highest_revision", status.getStats().getHighestRevision());
    json.put("silence_ms", status.getSilenceMs());
    return json;
  }

  /** Adds the name of the store's server, if it has one. Scripts expect new fields at the end. */
  public static void addName(Map<String, Object> json, StoreStatus status) {
    String name = StoreNames.of(status.getStore());
    if (!name.isEmpty()) {
      json.put("name", name);
    }
  }

  /** Like {@link #of}, with the name and the activity. */
  public static Map<String, Object> named(StoreStatus status) {
    Map<String, Object> json = of(status);
    addName(json, status);
    json.put("requests_per_second", StoreActivity.of(status).requestsPerSecond());
    json.put("busy_percent", StoreActivity.of(status).busyPercent());
    return json;
  }
}

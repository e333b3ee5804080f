package io.quorate.console.json;

import io.quorate.proto.MemoryUsage;
import io.quorate.proto.OperationStats;
import io.quorate.proto.RecentRequests;
import io.quorate.proto.SlowRequest;
import io.quorate.proto.TenantUsage;
import java.util.LinkedHashMap;
import java.util.Map;

/** A store's recent requests as JSON. Stateless. */
public final class RequestsJson {
  private RequestsJson() {}

  public static Map<String, Object> of(RecentRequests recent) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("window_ms", recent.getWindowMs());
    json.put(
        "operations", recent.getOperationsList().stream().map(RequestsJson::of).toList());
    json.put("slow", recent.getSlowList().stream().map(RequestsJson::of).toList());
    json.put("tenants", recent.getTenantsList().stream().map(RequestsJson::of).toList());
    json.put("memory", recent.getMemoryList().stream().map(RequestsJson::of).toList());
    return json;
  }

  private static Map<String, Object> of(MemoryUsage usage) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("namespace", usage.getNamespace());
    json.put("account", usage.getAccount());
    json.put("used_bytes", usage.getUsedBytes());
    json.put("limit_bytes", usage.getLimitBytes());
    return json;
  }

  private static Map<String, Object> of(TenantUsage tenant) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", tenant.getName());
    json.put("api", tenant.getApi());
    json.put("bytes_per_second", tenant.getBytesPerSecond());
    json.put("waiting", tenant.getWaiting());
    return json;
  }

  private static Map<String, Object> of(OperationStats stats) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("operation", stats.getOperation());
    json.put("count", stats.getCount());
    json.put("failures", stats.getFailuresMap());
    json.put("p50_ms", stats.getP50Micros() / 1000.0);
    json.put("p99_ms", stats.getP99Micros() / 1000.0);
    json.put("max_ms", stats.getMaxMicros() / 1000.0);
    return json;
  }

  private static Map<String, Object> of(SlowRequest slow) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("operation", slow.getOperation());
    json.put("region", slow.getRegionId());
    json.put("result", slow.getResult());
    json.put("total_ms", slow.getTotalMs());
    json.put("longest_stage", slow.getLongestStage());
    json.put("age_ms", slow.getAgeMs());
    return json;
  }
}

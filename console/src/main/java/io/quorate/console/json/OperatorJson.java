package io.quorate.console.json;

import io.quorate.proto.MovesLeft;
import io.quorate.proto.OperatorStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An operator of the placement driver as JSON. Stateless. */
public final class OperatorJson {
  private OperatorJson() {}

  /** The time is left out while it is unknown. */
  public static Map<String, Object> of(MovesLeft left) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("left_bytes", left.getBytes());
    if (left.getMillis() > 0) {
      json.put("left_ms", left.getMillis());
    }
    return json;
  }

  public static Map<String, Object> of(OperatorStatus operator) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("number", operator.getNumber());
    json.put("region", operator.getRegionId());
    json.put("state", operator.getState().name());
    json.put("by", operator.getPlannedBy());
    json.put("why", operator.getWhy());
    json.put("steps", List.copyOf(operator.getStepsList()));
    json.put("step", operator.getStep());
    json.put("note", operator.getNote());
    json.put("age_ms", operator.getAgeMs());
    json.put("took_ms", operator.getTookMs());
    return json;
  }
}

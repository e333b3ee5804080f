package io.quorate.store.serve;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.region.order.Footprint;
import io.quorate.region.wire.Parsed;
import io.quorate.region.wire.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** How logs name a request and its result. Pure. */
final class RequestText {
  private static final int KEY_LENGTH_MAX = 100;
  private static final int RANGES_SHOWN = 3;

  /** The result of a request that was done. */
  static final String OK = "OK";

  private RequestText() {}

  /** Operation, region and keys. */
  static String of(Request request) {
    return "operation=" + operation(request.getBodyCase()) + " region=" + request.getRegionId()
        + " range=" + ranges(footprint(request));
  }

  static String operation(Request.BodyCase kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /** Whether it may change data. */
  static boolean isWrite(Request request) {
    return Requests.parse(request, RequestLimits.HIGHEST) instanceof Parsed.Write;
  }

  private static Footprint footprint(Request request) {
    Parsed parsed = Requests.parse(request, RequestLimits.HIGHEST);
    return switch (parsed) {
      case Parsed.Get get -> Footprint.of(get.key());
      case Parsed.Range range -> Footprint.of(range.query().range());
      case Parsed.Write write -> Footprint.of(write.command());
      case Parsed.Leases leases -> leases.footprint();
      default -> parsed instanceof Parsed.Txns txns ? txns.footprint() : Footprint.NOTHING;
    };
  }

  private static String ranges(Footprint footprint) {
    List<String> shown = new ArrayList<>();
    for (Bytes key : footprint.keys()) {
      if (shown.size() < RANGES_SHOWN) {
        shown.add(shortened(key.toString()));
      }
    }
    for (KeyRange range : footprint.ranges()) {
      if (shown.size() < RANGES_SHOWN) {
        shown.add(shortened(range.toString()));
      }
    }
    int all = footprint.keys().size() + footprint.ranges().size();
    return String.join(",", shown) + (all > shown.size() ? "+" + (all - shown.size()) : "");
  }

  private static String shortened(String key) {
    return key.length() <= KEY_LENGTH_MAX ? key : key.substring(0, KEY_LENGTH_MAX) + "…";
  }

  /** What became of it. */
  static String result(Response response) {
    if (response.hasRefusal()) {
      return response.getRefusal().getCode().name();
    }
    return response.hasRegionError() ? response.getRegionError().getKindCase().name() : OK;
  }
}

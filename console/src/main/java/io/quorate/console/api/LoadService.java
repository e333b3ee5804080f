package io.quorate.console.api;

import io.quorate.client.QuorateClient;
import io.quorate.client.json.BytesWriter;
import io.quorate.console.http.ApiRequest;
import io.quorate.model.Bytes;
import io.quorate.proto.KeyRange;
import io.quorate.proto.LoadColumn;
import io.quorate.proto.LoadMetric;
import io.quorate.proto.LoadRow;
import io.quorate.proto.LoadTotal;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import io.quorate.proto.StoreLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Load by key and time. Thread-safe. */
final class LoadService {
  private static final int ROWS = 256;
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();

  Object show(ApiRequest request, QuorateClient client) {
    ShowLoadRequest.Builder wanted = ShowLoadRequest.newBuilder()
        .setAgeMs(request.number("age_ms", HOUR_MS))
        .setUntilAgeMs(request.number("until_age_ms", 0))
        .setMaxRows((int) Math.min(Integer.MAX_VALUE, request.number("rows", ROWS)))
        .setStores(request.number("stores", 0) != 0)
        .setMetric(metric(request.text("metric").orElse("read_keys")))
        .setRange(KeyRange.newBuilder()
            .setStart(request.bytes("start").orElse(Bytes.EMPTY).toByteString())
            .setEnd(request.bytes("end").orElse(Bytes.EMPTY).toByteString()));
    ShowLoadResponse load = client.placement().showLoad(wanted.build()).join();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (int i = 0; i < load.getRowsCount(); i++) {
      Bytes end =
          Bytes.of(i + 1 < load.getRowsCount() ? load.getRows(i + 1).getStart() : load.getEnd());
      rows.add(row(load.getRows(i), end));
    }
    return Map.of(
        "rows",
        rows,
        "columns",
        load.getColumnsList().stream().map(LoadService::column).toList());
  }

  private static LoadMetric metric(String name) {
    return switch (name) {
      case "read_keys", "written_keys", "read_bytes", "written_bytes" ->
        LoadMetric.valueOf(name.toUpperCase(Locale.ROOT));
      default ->
        throw new IllegalArgumentException(
            "'metric' must be read_keys, written_keys, read_bytes or written_bytes, not '" + name
                + "'");
    };
  }

  private static Map<String, Object> row(LoadRow row, Bytes end) {
    Map<String, Object> json = new LinkedHashMap<>();
    BytesWriter.TEXT.put(json, "start", Bytes.of(row.getStart()));
    BytesWriter.TEXT.put(json, "end", end);
    json.put("regions", row.getRegions());
    if (row.getRegionId() != 0) {
      json.put("region", row.getRegionId());
    }
    if (row.getLeaderStore() != 0) {
      json.put("leader_store", row.getLeaderStore());
    }
    return json;
  }

  private static Map<String, Object> column(LoadColumn column) {
    LoadTotal total = column.getTotal();
    Map<String, Object> sums = new LinkedHashMap<>();
    sums.put("read_keys", rounded(total.getReadKeys()));
    sums.put("written_keys", rounded(total.getWrittenKeys()));
    sums.put("read_bytes", rounded(total.getReadBytes()));
    sums.put("written_bytes", rounded(total.getWrittenBytes()));
    if (total.getCommitMs() > 0) {
      sums.put("commit_millis", total.getCommitMs());
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("age_ms", column.getAgeMs());
    json.put("duration_ms", column.getDurationMs());
    json.put("total", sums);
    json.put("loads", column.getLoadsList().stream().map(LoadService::rounded).toList());
    if (column.getStoresCount() > 0) {
      json.put("stores", column.getStoresList().stream().map(LoadService::store).toList());
    }
    return json;
  }

  private static Map<String, Object> store(StoreLoad store) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("store", store.getStoreId());
    json.put("data_bytes", store.getDataBytes());
    json.put("read_keys", rounded(store.getReadKeys()));
    json.put("written_keys", rounded(store.getWrittenKeys()));
    return json;
  }

  /** To a tenth: more digits only lengthen the response. */
  private static Number rounded(double load) {
    double tenths = Math.round(load * 10) / 10.0;
    return tenths == Math.rint(tenths) ? (Number) (long) tenths : (Number) tenths;
  }
}

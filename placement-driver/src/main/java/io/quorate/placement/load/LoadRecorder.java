package io.quorate.placement.load;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.LoadColumn;
import io.quorate.proto.LoadMetric;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the load of all regions for a day: the last hour in detail, the time before it in longer
 * slices. Its memory does not depend on the number of regions. Without a clock; not thread-safe.
 */
public final class LoadRecorder {
  /** Rows that a viewer gets at most. */
  private static final int SHOWN_ROWS_MAX = 1_024;

  /** A region with a longer first key shares the row before it, since rows outlive regions. */
  private static final int START_BYTES_MAX = 512;

  private final LoadLimits limits;
  private final Deque<LoadSlice> recent = new ArrayDeque<>();
  private final Deque<LoadSlice> older = new ArrayDeque<>();

  public LoadRecorder(LoadLimits limits) {
    this.limits = limits;
  }

  /** Records a slice without stores. */
  public void add(long fromNanos, long toNanos, List<RegionInfo> regions, double commitMillis) {
    add(fromNanos, toNanos, regions, commitMillis, List.of());
  }

  /**
   * Records a slice.
   *
   * @param regions all regions in the order of their keys, with the load that they reported last
   * @param commitMillis mean time of a commit; 0 if there was none
   * @param stores ids of the stores that are not retired
   */
  public void add(
      long fromNanos,
      long toNanos,
      List<RegionInfo> regions,
      double commitMillis,
      List<Long> stores) {
    if (regions.isEmpty() || toNanos <= fromNanos) {
      return;
    }
    List<LoadRow> rows = new ArrayList<>(regions.size());
    for (RegionInfo region : regions) {
      LoadRow row = LoadRow.of(region);
      boolean joins = row.start().length() > START_BYTES_MAX && !rows.isEmpty();
      rows.add(joins ? rows.remove(rows.size() - 1).with(row) : row);
    }
    recent.add(new LoadSlice(
        fromNanos,
        toNanos,
        LoadRows.shrink(rows, limits.rows()),
        commitMillis,
        StoreSample.of(stores, regions)));
    if (recent.size() >= limits.recent() + limits.merged()) {
      List<LoadSlice> oldest = new ArrayList<>(limits.merged());
      for (int i = 0; i < limits.merged(); i++) {
        oldest.add(recent.remove());
      }
      older.add(LoadSlice.merge(oldest, limits.rows()));
      while (older.size() > limits.older()) {
        older.remove();
      }
    }
  }

  /** Returns what was recorded of a key range and a time, in as many rows as the request allows. */
  public ShowLoadResponse.Builder show(ShowLoadRequest request, long nowNanos) {
    long from = nowNanos - TimeUnit.MILLISECONDS.toNanos(request.getAgeMs());
    long to = nowNanos - TimeUnit.MILLISECONDS.toNanos(request.getUntilAgeMs());
    List<LoadSlice> slices = new ArrayList<>();
    for (Deque<LoadSlice> all : List.of(older, recent)) {
      all.stream()
          .filter(slice -> slice.toNanos() - from > 0 && slice.fromNanos() - to < 0)
          .forEach(slices::add);
    }
    ShowLoadResponse.Builder response = ShowLoadResponse.newBuilder();
    KeyRange range = request.hasRange() ? Wire.range(request.getRange()) : KeyRange.ALL;
    int max = Math.min(SHOWN_ROWS_MAX, request.getMaxRows());
    List<float[]> loads = slices.isEmpty() || max == 0 || range.isEmpty()
        ? List.of()
        : rows(slices, range, max, request.getMetric(), response);
    for (int i = 0; i < slices.size(); i++) {
      LoadSlice slice = slices.get(i);
      LoadColumn.Builder column = LoadColumn.newBuilder()
          .setAgeMs(TimeUnit.NANOSECONDS.toMillis(nowNanos - slice.toNanos()))
          .setDurationMs(TimeUnit.NANOSECONDS.toMillis(slice.nanos()))
          .setTotal(slice.total());
      if (!loads.isEmpty()) {
        for (float load : loads.get(i)) {
          column.addLoads(load);
        }
      }
      if (request.getStores()) {
        slice.stores().forEach(store -> column.addStores(store.toWire()));
      }
      response.addColumns(column);
    }
    return response;
  }

  /** Adds the rows to the response and returns the loads of each slice. */
  private static List<float[]> rows(
      List<LoadSlice> slices,
      KeyRange range,
      int max,
      LoadMetric metric,
      ShowLoadResponse.Builder response) {
    List<Bytes> fine = LoadRows.starts(slices.stream().map(LoadSlice::rows).toList(), range);
    List<List<LoadRow>> aligned = new ArrayList<>(slices.size());
    slices.forEach(slice -> aligned.add(LoadRows.align(slice.rows(), fine, range)));
    List<LoadRow> shown = LoadRows.shrink(LoadRows.sum(aligned), Math.max(2, max));
    for (LoadRow row : shown) {
      response.addRows(io.quorate.proto.LoadRow.newBuilder()
          .setStart(row.start().toByteString())
          .setRegions(row.regions())
          .setRegionId(row.region())
          .setLeaderStore(row.leader()));
    }
    response.setEnd(range.end().toByteString());
    List<float[]> loads = new ArrayList<>(slices.size());
    for (List<LoadRow> rows : aligned) {
      float[] sums = new float[shown.size()];
      int at = 0;
      for (LoadRow row : rows) {
        while (at + 1 < shown.size() && row.start().compareTo(shown.get(at + 1).start()) >= 0) {
          at++;
        }
        sums[at] += row.get(metric);
      }
      loads.add(sums);
    }
    return loads;
  }
}

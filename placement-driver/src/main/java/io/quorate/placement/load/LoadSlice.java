package io.quorate.placement.load;

import io.quorate.model.KeyRange;
import io.quorate.proto.LoadTotal;
import java.util.ArrayList;
import java.util.List;

/**
 * The load of all keys during some time. Immutable.
 *
 * @param fromNanos when it started, by a monotonic clock
 * @param toNanos when it ended
 * @param rows sorted by key, without gaps; not empty
 * @param commitMillis mean time of a commit; 0 if there was none
 * @param stores ordered by id
 */
record LoadSlice(
    long fromNanos,
    long toNanos,
    List<LoadRow> rows,
    double commitMillis,
    List<StoreSample> stores) {
  LoadSlice {
    rows = List.copyOf(rows);
    stores = List.copyOf(stores);
  }

  /** The mean of slices that follow each other, the oldest first. */
  static LoadSlice merge(List<LoadSlice> slices, int rowsMax) {
    long from = slices.get(0).fromNanos;
    long to = slices.get(slices.size() - 1).toNanos;
    var starts = LoadRows.starts(slices.stream().map(LoadSlice::rows).toList(), KeyRange.ALL);
    long recorded = slices.stream().mapToLong(LoadSlice::nanos).sum();
    List<List<LoadRow>> aligned = new ArrayList<>();
    double commits = 0;
    for (LoadSlice slice : slices) {
      float share = (float) slice.nanos() / recorded;
      aligned.add(LoadRows.align(slice.rows, starts, KeyRange.ALL).stream()
          .map(row -> row.part(row.start(), share))
          .toList());
      commits += slice.commitMillis * share;
    }
    return new LoadSlice(
        from,
        to,
        LoadRows.shrink(LoadRows.sum(aligned), rowsMax),
        commits,
        StoreSample.merge(slices));
  }

  long nanos() {
    return toNanos - fromNanos;
  }

  LoadTotal total() {
    double readKeys = 0;
    double writtenKeys = 0;
    double readBytes = 0;
    double writtenBytes = 0;
    for (LoadRow row : rows) {
      readKeys += row.readKeys();
      writtenKeys += row.writtenKeys();
      readBytes += row.readBytes();
      writtenBytes += row.writtenBytes();
    }
    return LoadTotal.newBuilder()
        .setReadKeys(readKeys)
        .setWrittenKeys(writtenKeys)
        .setReadBytes(readBytes)
        .setWrittenBytes(writtenBytes)
        .setCommitMs(commitMillis)
        .build();
  }
}

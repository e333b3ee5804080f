package io.quorate.placement.load;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Merges and splits rows, which are sorted by their keys and have no gaps. Stateless. */
final class LoadRows {
  private LoadRows() {}

  /**
   * Merges neighbours until at most {@code max} rows are left. Rows with much load stay alone, so a
   * hot region is never hidden among idle ones.
   */
  static List<LoadRow> shrink(List<LoadRow> rows, int max) {
    if (rows.size() <= max) {
      return rows;
    }
    double keys = 0;
    double bytes = 0;
    for (LoadRow row : rows) {
      keys += row.readKeys() + row.writtenKeys();
      bytes += row.readBytes() + row.writtenBytes();
    }
    // The weights add up to at most 3. Two merged rows in a row weigh more than the limit, so there
    // are at most max.
    double limit = 6.0 / max;
    List<LoadRow> merged = new ArrayList<>(max);
    double weight = Double.POSITIVE_INFINITY;
    for (LoadRow row : rows) {
      double own = 1.0 / rows.size()
          + share(row.readKeys() + row.writtenKeys(), keys)
          + share(row.readBytes() + row.writtenBytes(), bytes);
      if (weight + own > limit) {
        merged.add(row);
        weight = own;
      } else {
        merged.set(merged.size() - 1, merged.get(merged.size() - 1).with(row));
        weight += own;
      }
    }
    return merged;
  }

  private static double share(double part, double whole) {
    return whole > 0 ? part / whole : 0;
  }

  /**
   * All keys at which a row of one of the lists starts within the range, and the range's own start.
   */
  static List<Bytes> starts(Collection<List<LoadRow>> lists, KeyRange range) {
    TreeSet<Bytes> starts = new TreeSet<>();
    for (List<LoadRow> rows : lists) {
      rows.stream().map(LoadRow::start).filter(range::contains).forEach(starts::add);
    }
    starts.add(range.start());
    return List.copyOf(starts);
  }

  /**
   * Splits rows at further keys. The load of a row is divided evenly among its parts, since nothing
   * is known of how it was distributed.
   *
   * @param starts ascending; contains the start of every row that lies in the range
   * @return one row for each start
   */
  static List<LoadRow> align(List<LoadRow> rows, List<Bytes> starts, KeyRange range) {
    List<LoadRow> parts = new ArrayList<>(starts.size());
    int at = 0;
    for (int i = 0; i < rows.size() && at < starts.size(); i++) {
      Bytes end = i + 1 < rows.size() ? rows.get(i + 1).start() : Bytes.EMPTY;
      int first = at;
      while (at < starts.size() && (end.isEmpty() || starts.get(at).compareTo(end) < 0)) {
        at++;
      }
      for (int part = first; part < at; part++) {
        parts.add(rows.get(i).part(starts.get(part), 1f / (at - first)));
      }
    }
    return parts;
  }

  /** The sum of rows with the same keys, of which the later ones name the regions. */
  static List<LoadRow> sum(List<List<LoadRow>> aligned) {
    List<LoadRow> sums = new ArrayList<>(aligned.get(aligned.size() - 1));
    for (List<LoadRow> rows : aligned.subList(0, aligned.size() - 1)) {
      for (int i = 0; i < sums.size(); i++) {
        sums.set(i, sums.get(i).plus(rows.get(i)));
      }
    }
    return sums;
  }
}

package io.quorate.region.order;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.command.Command;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys and ranges that a request names, in its compares and in both branches. Immutable.
 *
 * @param keys single keys
 * @param ranges ranges that are no single key; some may be empty
 */
public record Footprint(List<Bytes> keys, List<KeyRange> ranges) {
  public static final Footprint NOTHING = new Footprint(List.of(), List.of());

  public Footprint {
    keys = List.copyOf(keys);
    ranges = List.copyOf(ranges);
  }

  public static Footprint of(Bytes key) {
    return new Footprint(List.of(key), List.of());
  }

  public static Footprint of(KeyRange range) {
    return range.isSingle() ? of(range.start()) : new Footprint(List.of(), List.of(range));
  }

  /** Returns everything that the operation reads, compares or writes. */
  public static Footprint of(Operation operation) {
    return collect(operation, true);
  }

  /** Returns only what the operation may write. */
  public static Footprint writesOf(Operation operation) {
    return collect(operation, false);
  }

  /** Returns the footprint of a command in the region with this range. */
  public static Footprint in(KeyRange region, Command command) {
    Footprint footprint = of(command);
    return command instanceof LeaseOwnerCommand ? footprint.ofLeasesIn(region) : footprint;
  }

  /** Takes the keys as lease ids, and returns their positions in the namespace of the region. */
  public Footprint ofLeasesIn(KeyRange region) {
    Bytes prefix = NamespaceKeys.prefix(NamespaceKeys.of(region));
    return prefix.isEmpty()
        ? this
        : new Footprint(keys.stream().map(prefix::concat).toList(), ranges);
  }

  private static Footprint collect(Operation operation, boolean reads) {
    if (operation instanceof Put put) {
      // The most frequent operation needs no lists.
      return of(put.key());
    }
    if (operation instanceof LeaseCommand lease && (reads || lease instanceof ExpireKeys)) {
      // The range that a lease command may change extends beyond the region.
      return new Footprint(lease.routes(), List.of());
    }
    List<Bytes> keys = new ArrayList<>(1);
    List<KeyRange> ranges = new ArrayList<>(0);
    if (reads) {
      operation.addTouched(range -> add(range, keys, ranges));
    } else {
      operation.addWritten(range -> add(range, keys, ranges));
    }
    return new Footprint(keys, ranges);
  }

  private static void add(KeyRange range, List<Bytes> keys, List<KeyRange> ranges) {
    if (range.isSingle()) {
      keys.add(range.start());
    } else {
      ranges.add(range);
    }
  }

  /** Returns whether the footprint contains only single keys. */
  public boolean isPoints() {
    return ranges.isEmpty();
  }

  /** Returns whether the region contains the whole footprint. An empty range is in every region. */
  public boolean isContainedIn(KeyRange region) {
    for (int i = 0; i < keys.size(); i++) {
      if (!region.contains(keys.get(i))) {
        return false;
      }
    }
    for (int i = 0; i < ranges.size(); i++) {
      if (!ranges.get(i).isEmpty() && !region.contains(ranges.get(i))) {
        return false;
      }
    }
    return true;
  }
}

package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The places of a {@link LockQueue}, by key and by owner. Not thread-safe.
 *
 * @param <W> data of a waiting request
 */
final class Places<W> {
  /** Oldest first. The places of one owner are adjacent, so no two owners wait for each other. */
  static final Comparator<Place<?>> BY_AGE = Comparator.<Place<?>>comparingLong(
          place -> place.claim.since())
      .thenComparing(place -> place.claim.owner())
      .thenComparingLong(place -> place.number);

  /** A claim that waits, or has its turn. */
  static final class Place<W> {
    final long number;

    /** Changes only while the place is not in the index. */
    Claim claim;

    boolean present;
    boolean granted;
    long grantNanos;

    /** End of the turn; before the turn, the time at which the place is given up. */
    long until;

    /** The request that learns of the turn, and the time by which it gets a response. */
    @Nullable
    W request;

    long respondBy;

    /** The place that came first when this one was last checked. It probably still does. */
    @Nullable
    Place<W> behind;

    Place(long number, Claim claim) {
      this.number = number;
      this.claim = claim;
    }
  }

  private final TreeMap<Bytes, NavigableSet<Place<W>>> atKeys = new TreeMap<>();

  /** Places with a range, or with several keys. */
  private final NavigableSet<Place<W>> wide = new TreeSet<>(BY_AGE);

  private final Map<TxnId, List<Place<W>>> byOwner = new HashMap<>();
  private int size;
  private int lockFree;
  private long bytes;

  int size() {
    return size;
  }

  /** Returns the number of places whose owners take no locks. */
  int lockFree() {
    return lockFree;
  }

  /** Estimates the heap of those places. */
  long lockFreeBytes() {
    return bytes;
  }

  void add(Place<W> place) {
    Claim claim = place.claim;
    (claim.isSingleKey() ? atKeys.computeIfAbsent(key(claim), key -> new TreeSet<>(BY_AGE)) : wide)
        .add(place);
    byOwner.computeIfAbsent(claim.owner(), owner -> new ArrayList<>(2)).add(place);
    place.present = true;
    count(claim, 1);
  }

  void remove(Place<W> place) {
    Claim claim = place.claim;
    if (claim.isSingleKey()) {
      atKeys.computeIfPresent(key(claim), (key, line) -> without(line, place));
    } else {
      wide.remove(place);
    }
    byOwner.computeIfPresent(claim.owner(), (owner, own) -> without(own, place));
    place.present = false;
    place.behind = null;
    count(claim, -1);
  }

  private <C extends Collection<Place<W>>> @Nullable C without(C all, Place<W> place) {
    all.remove(place);
    return all.isEmpty() ? null : all;
  }

  private void count(Claim claim, int sign) {
    size += sign;
    if (!claim.kind().takesLocks()) {
      lockFree += sign;
      bytes += sign * claim.heapBytes();
    }
  }

  static Bytes key(Claim ofSingleKey) {
    return ofSingleKey.touched().get(0).start();
  }

  /** Returns a copy of the places of an owner. */
  List<Place<W>> of(TxnId owner) {
    return List.copyOf(byOwner.getOrDefault(owner, List.of()));
  }

  /** Returns all places, oldest first. */
  List<Place<W>> all() {
    return near(atKeys.keySet());
  }

  /** Returns the places that may include one of the keys, oldest first. */
  List<Place<W>> near(Collection<Bytes> keys) {
    List<Place<W>> found = new ArrayList<>(wide);
    for (Bytes key : keys) {
      NavigableSet<Place<W>> line = atKeys.get(key);
      if (line != null) {
        found.addAll(line);
      }
    }
    found.sort(BY_AGE);
    return found;
  }

  /** Returns a selected place of another owner that conflicts with an access to the range. */
  @Nullable
  Place<W> rival(KeyRange range, boolean writes, TxnId owner, Predicate<Place<W>> selected) {
    if (range.isEmpty()) {
      return null;
    }
    Predicate<Place<W>> rival = place -> !place.claim.owner().equals(owner)
        && selected.test(place)
        && place.claim.conflicts(range, writes);
    for (NavigableSet<Place<W>> line : (range.isUnbounded()
            ? atKeys.tailMap(range.start())
            : atKeys.subMap(range.start(), range.end()))
        .values()) {
      Place<W> found = first(line, rival);
      if (found != null) {
        return found;
      }
    }
    return first(wide, rival);
  }

  /** Returns a selected place of another owner that conflicts with the claim. */
  @Nullable
  Place<W> rival(Claim claim, Predicate<Place<W>> selected) {
    Place<W> found = rival(claim.written(), /* writes= */ true, claim.owner(), selected);
    return found != null ? found : rival(claim.touched(), false, claim.owner(), selected);
  }

  private @Nullable Place<W> rival(
      List<KeyRange> ranges, boolean writes, TxnId owner, Predicate<Place<W>> selected) {
    for (KeyRange range : ranges) {
      Place<W> found = rival(range, writes, owner, selected);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private @Nullable Place<W> first(Collection<Place<W>> places, Predicate<Place<W>> selected) {
    for (Place<W> place : places) {
      if (selected.test(place)) {
        return place;
      }
    }
    return null;
  }
}

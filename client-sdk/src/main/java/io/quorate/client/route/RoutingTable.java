package io.quorate.client.route;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Immutable map from keys to routes. Its ranges are sorted and do not overlap, with gaps where no
 * region is known. A change creates a new table, so readers need no lock.
 */
public final class RoutingTable {
  public static final RoutingTable EMPTY = new RoutingTable(List.of());

  private final List<Route> routes;

  private RoutingTable(List<Route> routes) {
    this.routes = routes;
  }

  /**
   * The part of a range in one region.
   *
   * @param range never empty
   * @param route null in a gap
   */
  public record Piece(KeyRange range, @Nullable Route route) {}

  public int size() {
    return routes.size();
  }

  public List<Route> routes() {
    return Collections.unmodifiableList(routes);
  }

  /** Returns the route of the region that contains the key, or null if it is unknown. */
  public @Nullable Route find(Bytes key) {
    int at = lastStartingAtOrBefore(key);
    return at >= 0 && routes.get(at).region().range().contains(key) ? routes.get(at) : null;
  }

  /** Returns the start of the gap that contains an unknown key. */
  public Bytes gapStart(Bytes key) {
    int at = lastStartingAtOrBefore(key);
    return at < 0 ? Bytes.EMPTY : routes.get(at).region().range().end();
  }

  /**
   * Splits a range at region boundaries, in key order. Parts without a known region have no route.
   */
  public List<Piece> split(KeyRange range) {
    List<Piece> pieces = new ArrayList<>();
    if (range.isEmpty()) {
      return pieces;
    }
    Bytes from = range.start();
    for (int i = Math.max(0, lastStartingAtOrBefore(from)); i < routes.size(); i++) {
      KeyRange owned = routes.get(i).region().range();
      KeyRange part = owned.intersect(KeyRange.of(from, range.end()));
      if (part.isEmpty()) {
        if (owned.start().compareTo(from) > 0) {
          break;
        }
        continue;
      }
      if (part.start().compareTo(from) > 0) {
        pieces.add(new Piece(KeyRange.of(from, part.start()), null));
      }
      pieces.add(new Piece(part, routes.get(i)));
      if (part.end().isEmpty()) {
        return pieces;
      }
      from = part.end();
    }
    KeyRange rest = KeyRange.of(from, range.end());
    if (!rest.isEmpty()) {
      pieces.add(new Piece(rest, null));
    }
    return pieces;
  }

  /** Returns the first piece of {@link #split}, for a range that is not empty. */
  public Piece first(KeyRange range) {
    int at = lastStartingAtOrBefore(range.start());
    Bytes end = at + 1 < routes.size() ? routes.get(at + 1).region().range().start() : Bytes.EMPTY;
    return split(range.intersect(KeyRange.of(Bytes.EMPTY, end))).get(0);
  }

  /** Returns the last piece of {@link #split}, for a range that is not empty. */
  public Piece last(KeyRange range) {
    int at = range.isUnbounded() ? routes.size() - 1 : lastStartingAtOrBefore(range.end());
    if (at >= 0
        && !range.isUnbounded()
        && routes.get(at).region().range().start().equals(range.end())) {
      at--;
    }
    Bytes start = at < 0 ? Bytes.EMPTY : routes.get(at).region().range().start();
    List<Piece> pieces = split(range.intersect(KeyRange.of(start, Bytes.EMPTY)));
    return pieces.get(pieces.size() - 1);
  }

  /** Adds each route that is not older than the routes it overlaps, and removes those. */
  public RoutingTable with(Collection<Route> fresh) {
    List<Route> next = new ArrayList<>(routes);
    boolean changed = false;
    for (Route route : fresh) {
      changed |= insert(next, route);
    }
    return changed ? new RoutingTable(next) : this;
  }

  /** Same as {@link #with(Collection)}, for one route. */
  public RoutingTable with(Route fresh) {
    return with(List.of(fresh));
  }

  /** Returns false if the route is stale. */
  private static boolean insert(List<Route> routes, Route fresh) {
    KeyRange range = fresh.region().range();
    int before = lastStartingAtOrBefore(routes, range.start());
    int first =
        before >= 0 && routes.get(before).region().range().overlaps(range) ? before : before + 1;
    int after = first;
    @Nullable Peer leader = fresh.leader();
    long term = fresh.term();
    while (after < routes.size() && routes.get(after).region().range().overlaps(range)) {
      Route old = routes.get(after);
      if (isStale(fresh.region(), old.region())) {
        return false;
      }
      if (old.region().id().equals(fresh.region().id()) && keepsLeader(old, fresh)) {
        leader = old.leader();
        term = old.term();
      }
      if (leader == null && old.leader() != null) {
        // The region was split from a known one. The store that led the parent campaigns for its
        // parts.
        leader = fresh.region().peerOn(old.leader().store()).orElse(null);
      }
      after++;
    }
    if (after == first + 1) {
      routes.set(first, fresh.withLeader(leader, term));
    } else {
      routes.subList(first, after).clear();
      routes.add(first, fresh.withLeader(leader, term));
    }
    return true;
  }

  /**
   * Records the leader of a region.
   *
   * @param leader null if the current leader proved wrong
   */
  public RoutingTable withLeader(RegionDescriptor region, @Nullable Peer leader) {
    int at = lastStartingAtOrBefore(region.range().start());
    if (at < 0 || !routes.get(at).region().id().equals(region.id())) {
      return this;
    }
    if (leader != null && !routes.get(at).region().peers().contains(leader)) {
      return this;
    }
    List<Route> next = new ArrayList<>(routes);
    next.set(at, routes.get(at).withLeader(leader, routes.get(at).term()));
    return new RoutingTable(next);
  }

  private static boolean isStale(RegionDescriptor fresh, RegionDescriptor old) {
    return fresh.id().equals(old.id())
        ? fresh.epoch().isOlderThan(old.epoch())
        : fresh.epoch().version() < old.epoch().version();
  }

  /**
   * Keeps the known leader if the new route has none, or none from a newer term. The known leader
   * may come from the region itself, which learns of changes before PD.
   */
  private static boolean keepsLeader(Route old, Route fresh) {
    Peer leader = old.leader();
    return leader != null
        && fresh.region().peers().contains(leader)
        && (fresh.leader() == null || fresh.term() <= old.term());
  }

  /** Returns -1 if every region starts after the key. */
  private int lastStartingAtOrBefore(Bytes key) {
    return lastStartingAtOrBefore(routes, key);
  }

  private static int lastStartingAtOrBefore(List<Route> routes, Bytes key) {
    int low = 0;
    int high = routes.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (routes.get(middle).region().range().start().compareTo(key) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  @Override
  public String toString() {
    return routes.toString();
  }
}

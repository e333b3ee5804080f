package io.quorate.client.route;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Immutable map from keys to routes. Its ranges are sorted and do not overlap, with gaps where no
 * region is known. A change creates a new table, so readers need no lock.
 */
public final class RoutingTable {
  public static final RoutingTable EMPTY = new RoutingTable(new Route[0]);

  private final Route[] routes;

  private RoutingTable(Route[] routes) {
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
    return routes.length;
  }

  public List<Route> routes() {
    return List.of(routes);
  }

  /** Returns the route of the region that contains the key, or null if it is unknown. */
  public @Nullable Route find(Bytes key) {
    int at = lastStartingAtOrBefore(key);
    return at >= 0 && routes[at].region().range().contains(key) ? routes[at] : null;
  }

  /** Returns the start of the gap that contains an unknown key. */
  public Bytes gapStart(Bytes key) {
    int at = lastStartingAtOrBefore(key);
    return at < 0 ? Bytes.EMPTY : routes[at].region().range().end();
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
    for (int i = Math.max(0, lastStartingAtOrBefore(from)); i < routes.length; i++) {
      KeyRange owned = routes[i].region().range();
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
      pieces.add(new Piece(part, routes[i]));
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

  /** Adds each route that is not older than the routes it overlaps, and removes those. */
  public RoutingTable with(Collection<Route> fresh) {
    RoutingTable table = this;
    for (Route route : fresh) {
      table = table.with(route);
    }
    return table;
  }

  /** Same as {@link #with(Collection)}, for one route. */
  public RoutingTable with(Route fresh) {
    KeyRange range = fresh.region().range();
    int before = lastStartingAtOrBefore(range.start());
    int first =
        before >= 0 && routes[before].region().range().overlaps(range) ? before : before + 1;
    int after = first;
    @Nullable Peer leader = fresh.leader();
    long term = fresh.term();
    while (after < routes.length && routes[after].region().range().overlaps(range)) {
      Route old = routes[after];
      if (isStale(fresh.region(), old.region())) {
        return this;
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
    Route[] next = new Route[routes.length - (after - first) + 1];
    System.arraycopy(routes, 0, next, 0, first);
    next[first] = fresh.withLeader(leader, term);
    System.arraycopy(routes, after, next, first + 1, routes.length - after);
    return new RoutingTable(next);
  }

  /**
   * Records the leader of a region.
   *
   * @param leader null if the current leader proved wrong
   */
  public RoutingTable withLeader(RegionDescriptor region, @Nullable Peer leader) {
    int at = lastStartingAtOrBefore(region.range().start());
    if (at < 0 || !routes[at].region().id().equals(region.id())) {
      return this;
    }
    if (leader != null && !routes[at].region().peers().contains(leader)) {
      return this;
    }
    Route[] next = routes.clone();
    next[at] = routes[at].withLeader(leader, routes[at].term());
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
    int low = 0;
    int high = routes.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (routes[middle].region().range().start().compareTo(key) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  @Override
  public String toString() {
    return Arrays.toString(routes);
  }
}

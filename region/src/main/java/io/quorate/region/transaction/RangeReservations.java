package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reserves ranges of a region for transactions that have lost against other writes, so that they
 * can read and commit undisturbed. Reservations exclude each other, and the oldest transaction
 * comes first. They exist only in the leader's memory, so correctness must not depend on them. Not
 * thread-safe. Pure: the time is an argument.
 *
 * @param <W> data of a waiting request
 */
/*
 * A write waits for one reservation only, and is served before the next one is granted. So neither writes nor
 * transactions can starve.
 */
public final class RangeReservations<W> {
  /** Maximum number of waiting requests and reservations together. */
  static final int MAX = 4096;

  /**
   * A request for a reservation.
   *
   * @param ranges not empty
   * @param since start revision of the transaction's first attempt
   * @param ttlNanos duration of the reservation
   * @param until end of the waiting time
   */
  public record Claim<W>(
      TxnId owner, List<KeyRange> ranges, long since, long ttlNanos, long until, W what) {}

  private static final class Held<W> {
    TxnId owner;
    long until;
    final RangeSet ranges = new RangeSet();
    final List<W> writes = new ArrayList<>();

    Held(TxnId owner) {
      this.owner = owner;
    }
  }

  private record Reserved<W>(KeyRange range, Held<W> by) {}

  private final Map<TxnId, Held<W>> byOwner = new LinkedHashMap<>();
  private final TreeMap<Bytes, Reserved<W>> byStart = new TreeMap<>();
  private final List<Claim<W>> claims = new ArrayList<>();
  private int waitingWrites;

  public boolean isIdle() {
    return byOwner.isEmpty() && claims.isEmpty();
  }

  /** Returns whether no further request may wait. */
  public boolean isFull() {
    return byOwner.size() + claims.size() + waitingWrites >= MAX;
  }

  public boolean holds(TxnId owner) {
    return byOwner.containsKey(owner);
  }

  /** Adds a request, which {@link #due} serves. */
  public void add(Claim<W> claim) {
    int at = claims.size();
    while (at > 0 && claims.get(at - 1).since() > claim.since()) {
      at--;
    }
    claims.add(at, claim);
  }

  /** Passes a reservation to the next attempt of its transaction. */
  public void transfer(TxnId from, TxnId to) {
    Held<W> held = holds(to) ? null : byOwner.remove(from);
    if (held != null) {
      held.owner = to;
      byOwner.put(to, held);
    }
  }

  /** Ends a reservation at the next call of {@link #due}. */
  public void end(TxnId owner, long now) {
    Held<W> held = byOwner.get(owner);
    if (held != null) {
      held.until = now;
    }
  }

  /** Returns whether a transaction other than the given one has reserved a key of the range. */
  public boolean isTaken(KeyRange range, @Nullable TxnId except) {
    return holder(range, except) != null;
  }

  private @Nullable Held<W> holder(KeyRange range, @Nullable TxnId except) {
    Bytes below = byStart.floorKey(range.start());
    for (Reserved<W> one :
        byStart.tailMap(below == null ? range.start() : below).values()) {
      if (!one.range().overlaps(range)) {
        if (one.range().start().compareTo(range.start()) > 0) {
          break;
        }
      } else if (!one.by().owner.equals(except)) {
        return one.by();
      }
    }
    return null;
  }

  /**
   * Lets a write wait for the end of a reservation in the range. Returns false if there is none.
   */
  public boolean delay(KeyRange range, W write) {
    Held<W> held = holder(range, null);
    if (held != null) {
      held.writes.add(write);
      waitingWrites++;
    }
    return held != null;
  }

  /** Removes and returns the requests that are served now: first the writes, then the claims. */
  public List<LockQueue.Served<W>> due(long now) {
    List<LockQueue.Served<W>> due = new ArrayList<>();
    for (Held<W> held : List.copyOf(byOwner.values())) {
      if (now - held.until >= 0) {
        byOwner.remove(held.owner);
        unindex(held);
        waitingWrites -= held.writes.size();
        held.writes.forEach(write -> due.add(new LockQueue.Served<>(write, true)));
      }
    }
    RangeSet ofOlder = new RangeSet();
    List<Claim<W>> waiting = new ArrayList<>();
    for (Claim<W> claim : claims) {
      // Older claims may wait for a holder, which therefore must not wait for them.
      boolean free = (holds(claim.owner()) || claim.ranges().stream().noneMatch(ofOlder::overlaps))
          && claim.ranges().stream().noneMatch(range -> isTaken(range, claim.owner()));
      if (free) {
        grant(claim, now);
      }
      if (free || now - claim.until() >= 0) {
        due.add(new LockQueue.Served<>(claim.what(), free));
      } else {
        claim.ranges().forEach(ofOlder::add);
        waiting.add(claim);
      }
    }
    claims.clear();
    claims.addAll(waiting);
    return due;
  }

  private void grant(Claim<W> claim, long now) {
    Held<W> held = byOwner.computeIfAbsent(claim.owner(), Held::new);
    held.until = now + claim.ttlNanos();
    unindex(held);
    claim.ranges().forEach(held.ranges::add);
    held.ranges.ranges().forEach(range -> byStart.put(range.start(), new Reserved<>(range, held)));
  }

  private void unindex(Held<W> held) {
    held.ranges.ranges().forEach(range -> byStart.remove(range.start()));
  }

  /** Removes and returns all waiting requests. Ends all reservations. */
  public List<W> takeAll() {
    List<W> all = new ArrayList<>(claims.stream().map(Claim::what).toList());
    byOwner.values().forEach(held -> all.addAll(held.writes));
    byOwner.clear();
    byStart.clear();
    claims.clear();
    waitingWrites = 0;
    return all;
  }
}

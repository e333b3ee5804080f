package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.transaction.Claim.Kind;
import io.quorate.region.transaction.Places.Place;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Orders all requests of a region that have met a conflict, by one rule: a request gets its turn
 * when no lock, no turn and no older request conflicts with its keys. While it waits or has its
 * turn, no younger request takes a conflicting lock. The queue exists only in the leader's memory,
 * so correctness must not depend on it. Not thread-safe. Pure: the time is an argument.
 *
 * @param <W> data of a waiting request
 */
/*
 * No cycle of waits can form. The owner of a turn that waits for further keys of the region loses the turn to an older
 * request (wound-wait, Rosenkrantz et al., TODS 1978). So a request waits only for older ones, and for owners that do
 * not wait here. Those can wait only in later regions, since clients take their turns in key order. A transaction that
 * holds locks waits for no turn.
 */
public final class LockQueue<W> {
  /** Maximum number of waiting requests, and of places. */
  public static final int MAX_WAITING = 4096;

  /** Stands for a request without an id. */
  public static final TxnId NO_TRANSACTION = new TxnId(0, 0);

  /** Limits of the places of writes. Cleanups have twice as much, so clients cannot take it all. */
  private static final int MAX_WRITES = 1024;

  private static final long MAX_WRITE_BYTES = 2 << 20;

  /**
   * A waiting request.
   *
   * @param range keys to wait for
   * @param self transaction whose own locks and turns do not block it
   * @param writes whether read locks block the request, too
   * @param since start revision of the transaction's first attempt; the lowest one is served first
   * @param wantsPriority whether a turn is requested; otherwise the request is served as soon as no
   *     lock blocks it
   * @param until end of the waiting time in nanoseconds
   * @param what data of the request
   */
  public record Waiter<W>(
      KeyRange range,
      TxnId self,
      boolean writes,
      long since,
      boolean wantsPriority,
      long until,
      W what) {
    private boolean isBlocked(LockView locks) {
      if (writes && !range.isSingle()) {
        // The writer has met a read lock of this range. Locks of single keys need not concern it.
        return locks.reads(range).stream()
            .anyMatch(lock -> !lock.txn().equals(self) && lock.range().contains(range));
      }
      return !locks.isEmpty()
          && (locks.writes(range, 2).stream().anyMatch(lock -> !lock.txn().equals(self))
              || (writes
                  && locks.reads(range).stream().anyMatch(lock -> !lock.txn().equals(self))));
    }
  }

  /**
   * A request that has stopped waiting.
   *
   * @param free whether nothing blocks the request, and a requested turn was granted; false if the
   *     waiting time has ended
   */
  public record Served<W>(W what, boolean free) {}

  /**
   * The times of a claim, in nanoseconds.
   *
   * @param respondBy end of the waiting time of its request
   * @param keepUntil end of the place if it has no turn by then, and is not claimed again
   * @param grantNanos maximum duration of its turn
   */
  public record Times(long respondBy, long keepUntil, long grantNanos) {}

  private final long grantNanos;
  private final Places<W> places = new Places<>();

  /** Requests without a turn that wait for the locks of one key. */
  private final Map<Bytes, List<Waiter<W>>> atKeys = new HashMap<>();

  /** Requests without a turn that wait for the locks of a range. */
  private final List<Waiter<W>> atRanges = new ArrayList<>();

  /** Requests that the next call of {@link #due} returns. */
  private final List<Served<W>> served = new ArrayList<>();

  /** Keys whose places must be checked again. */
  private final Set<Bytes> changedKeys = new HashSet<>();

  private boolean allChanged;
  private boolean reservationEnded;
  private long lastNumber;
  private int size;

  /**
   * Creates an empty queue.
   *
   * @param grantNanos maximum duration of the turn of a {@link Waiter}
   */
  public LockQueue(long grantNanos) {
    this.grantNanos = grantNanos;
  }

  /** Returns whether there are neither waiting requests nor places. */
  public boolean isIdle() {
    return size == 0 && places.size() == 0;
  }

  /** Returns the number of waiting requests. */
  public int size() {
    return size;
  }

  /** Returns whether no further request may wait. */
  public boolean isFull() {
    return size >= MAX_WAITING || places.size() >= MAX_WAITING;
  }

  /** Adds a request, which {@link #due} serves later. Returns false if the queue is full. */
  public boolean add(Waiter<W> one) {
    if (one.wantsPriority()) {
      return add(
          Claim.ofLock(one.self(), one.since(), one.range(), one.writes()),
          new Times(one.until(), one.until(), grantNanos),
          one.what());
    }
    if (isFull()) {
      return false;
    }
    size++;
    if (one.range().isSingle()) {
      atKeys.computeIfAbsent(one.range().start(), key -> new ArrayList<>()).add(one);
    } else {
      atRanges.add(one);
    }
    return true;
  }

  /**
   * Adds the claim of a transaction, or renews its place or turn. Returns false if the queue is
   * full.
   *
   * @param request served by {@link #due} at its turn, or at the end of its waiting time
   */
  public boolean add(Claim claim, Times times, W request) {
    Place<W> place = places.of(claim.owner()).stream()
        .filter(own -> own.claim.kind() == claim.kind() && own.claim.covers(claim))
        .findFirst()
        .orElse(null);
    if (place == null) {
      if (isFull()) {
        return false;
      }
      place = new Place<>(++lastNumber, claim);
      places.add(place);
    }
    respond(place, /* free= */ false);
    size++;
    place.request = request;
    place.respondBy = times.respondBy();
    place.grantNanos = times.grantNanos();
    place.until = place.granted ? place.until : times.keepUntil();
    // Older requests may now take the other turns of the owner.
    places.of(claim.owner()).forEach(this::changed);
    return true;
  }

  /**
   * Gives a place to a request that takes no locks and was refused because of locks. It keeps the
   * age of an earlier place. Nothing happens if too many such requests have places.
   *
   * @param keepUntil end of the place if it has no turn by then
   */
  public void addRefused(Claim claim, long keepUntil, long grantNanos) {
    long since = claim.since();
    for (Place<W> own : places.of(claim.owner())) {
      if (own.claim.kind() == claim.kind()) {
        since = Math.min(since, own.claim.since());
        remove(own);
      }
    }
    int shares = claim.kind() == Kind.CLEANUP ? 2 : 1;
    if (places.lockFree() < shares * MAX_WRITES
        && places.lockFreeBytes() < shares * MAX_WRITE_BYTES) {
      Place<W> place = new Place<>(++lastNumber, claim.with(claim.owner(), since));
      place.until = keepUntil;
      place.grantNanos = grantNanos;
      places.add(place);
      changed(place);
    }
  }

  /** Returns whether a request that takes no locks has a place. */
  public boolean hasRefused() {
    return places.lockFree() > 0;
  }

  /** Returns whether the owner has a place of this kind. */
  public boolean hasPlace(TxnId owner, Kind kind) {
    return places.of(owner).stream().anyMatch(own -> own.claim.kind() == kind);
  }

  /** Returns a key that the write would change, and that a transaction has reserved. */
  public Optional<Bytes> reservedKey(Claim write) {
    for (KeyRange range : write.written()) {
      Place<W> reservation =
          places.rival(range, /* writes= */ true, write.owner(), LockQueue::isReservation);
      if (reservation != null) {
        return reservation.claim.touched().stream()
            .filter(range::overlaps)
            .findFirst()
            .map(reserved -> Collections.max(List.of(reserved.start(), range.start())));
      }
    }
    return Optional.empty();
  }

  private static boolean isReservation(Place<?> place) {
    return place.granted && place.claim.kind() == Kind.RESERVATION;
  }

  /**
   * Returns whether another transaction has a reservation that a write of the range would break.
   */
  public boolean isReserved(KeyRange range, TxnId by) {
    return places.rival(range, /* writes= */ true, by, LockQueue::isReservation) != null;
  }

  /** Returns whether another transaction has a turn at the key that excludes this one. */
  public boolean isTaken(Bytes key, TxnId by, boolean writes) {
    return places.rival(
            KeyRange.single(key),
            writes,
            by,
            place -> place.granted && place.claim.kind().takesLocks())
        != null;
  }

  /** Returns whether a turn of the transaction includes this access. */
  public boolean isGranted(KeyRange range, TxnId by, boolean writes) {
    return places.of(by).stream().anyMatch(own -> own.granted && own.claim.covers(range, writes));
  }

  /**
   * Returns whether a lock on the range would overtake another request. A transaction without a
   * place is the youngest.
   */
  public boolean overtakes(KeyRange range, TxnId by, boolean writes) {
    return overtakes(range, by, writes, _ -> true);
  }

  /** Same, for the lock of a write. */
  public boolean overtakes(ReadWriteSet.Write write, TxnId by) {
    return overtakes(
        write.keys(), by, /* writes= */ true, kind -> !write.shared() || kind != Kind.SHARED_LOCK);
  }

  private boolean overtakes(KeyRange range, TxnId by, boolean writes, Predicate<Kind> excluded) {
    if (isGranted(range, by, writes)) {
      return false;
    }
    Place<W> own = places.of(by).stream().min(Places.BY_AGE).orElse(null);
    return places.rival(
            range,
            writes,
            by,
            place -> excluded.test(place.claim.kind())
                && (place.granted || own == null || Places.BY_AGE.compare(place, own) < 0))
        != null;
  }

  /** Returns whether another request waits to write a key of the range. */
  public boolean hasWriter(KeyRange range, TxnId except) {
    return places.rival(range, /* writes= */ false, except, place -> true) != null
        || waiters()
            .anyMatch(
                one -> one.writes() && !one.self().equals(except) && one.range().overlaps(range));
  }

  private Stream<Waiter<W>> waiters() {
    return Stream.concat(atRanges.stream(), atKeys.values().stream().flatMap(List::stream));
  }

  /** Passes the reservations of an attempt to the next attempt of its transaction. */
  public void transfer(TxnId from, TxnId to) {
    for (Place<W> place : places.of(from)) {
      if (place.claim.kind() == Kind.RESERVATION) {
        places.remove(place);
        place.claim = place.claim.with(to, place.claim.since());
        places.add(place);
        changed(place);
      }
    }
  }

  /** Removes all places of this kind of an owner. {@link #due} serves their requests. */
  public void leave(TxnId owner, Kind kind) {
    remove(owner, claim -> claim.kind() == kind);
  }

  /**
   * Removes the places of a transaction at the key, except reservations. Returns their requests.
   */
  public List<W> leave(Bytes key, TxnId by) {
    int before = served.size();
    locked(key, by);
    List<Served<W>> left = served.subList(before, served.size());
    List<W> requests = left.stream().map(Served::what).toList();
    size -= left.size();
    left.clear();
    return requests;
  }

  /** Ends the turn of a transaction that has locked the key. */
  public void locked(Bytes key, TxnId by) {
    locked(KeyRange.single(key), by);
  }

  /** Ends the turns of a transaction that has locked the range. Its reservations stay. */
  public void locked(KeyRange range, TxnId by) {
    remove(by, claim -> claim.kind().endsWithLock() && claim.conflicts(range, /* writes= */ true));
  }

  private void remove(TxnId owner, Predicate<Claim> selected) {
    for (Place<W> place : places.of(owner)) {
      if (selected.test(place.claim)) {
        remove(place);
      }
    }
  }

  private void remove(Place<W> place) {
    reservationEnded |= isReservation(place);
    places.remove(place);
    changed(place);
    respond(place, /* free= */ false);
  }

  private void changed(Place<W> place) {
    if (place.claim.isSingleKey()) {
      changedKeys.add(Places.key(place.claim));
    } else {
      allChanged = true;
    }
  }

  private void respond(Place<W> place, boolean free) {
    W request = place.request;
    if (request != null) {
      served.add(new Served<>(request, free));
      place.request = null;
    }
  }

  /** Removes and returns the requests that are served now. */
  public List<Served<W>> due(LockView locks, long now) {
    allChanged = true;
    return due(List.copyOf(atKeys.keySet()), locks, now);
  }

  /** Serves requests like {@link #due(LockView, long)}, if only these keys have changed. */
  public List<Served<W>> due(Collection<Bytes> keys, LockView locks, long now) {
    serve(atRanges, locks, now);
    for (Bytes key : keys) {
      List<Waiter<W>> waiting = atKeys.get(key);
      if (waiting != null && serve(waiting, locks, now)) {
        atKeys.remove(key);
      }
    }
    changedKeys.addAll(keys);
    while (allChanged || !changedKeys.isEmpty()) {
      List<Place<W>> affected = allChanged ? places.all() : places.near(changedKeys);
      allChanged = false;
      changedKeys.clear();
      affected.forEach(place -> expire(place, now));
      affected.forEach(place -> serve(place, locks, now));
    }
    if (reservationEnded) {
      reservationEnded = false;
      atKeys.values().removeIf(waiting -> serve(waiting, locks, now));
    }
    List<Served<W>> due = List.copyOf(served);
    size -= due.size();
    served.clear();
    return due;
  }

  /** Returns whether no request is left. */
  private boolean serve(List<Waiter<W>> waiting, LockView locks, long now) {
    waiting.removeIf(one -> {
      boolean free = !one.isBlocked(locks) && !isReserved(one);
      return (free || now - one.until() >= 0) && served.add(new Served<>(one.what(), free));
    });
    return waiting.isEmpty();
  }

  /** A request without an id passes reservations, since one of them may be its own. */
  private boolean isReserved(Waiter<W> one) {
    return one.writes()
        && one.range().isSingle()
        && !one.self().equals(NO_TRANSACTION)
        && isReserved(one.range(), one.self());
  }

  private void expire(Place<W> place, long now) {
    if (place.request == null && now - place.until >= 0) {
      remove(place);
    }
  }

  private void serve(Place<W> place, LockView locks, long now) {
    if (!place.present || (place.granted && place.request == null)) {
      return;
    }
    if (place.granted || isFirst(place, locks)) {
      grant(place, now);
    } else if (now - place.respondBy >= 0) {
      respond(place, /* free= */ false);
      expire(place, now);
    }
  }

  private boolean isFirst(Place<W> place, LockView locks) {
    Place<W> last = place.behind;
    if ((last != null && last.present && precedes(last, place))
        || !place.claim.blockingLocks(locks, 1).isEmpty()) {
      return false;
    }
    place.behind = places.rival(place.claim, other -> precedes(other, place));
    return place.behind == null;
  }

  /** Returns whether a waiting place must let a conflicting one go first. */
  private boolean precedes(Place<W> other, Place<W> waiting) {
    return excludes(other, waiting)
        && (Places.BY_AGE.compare(other, waiting) < 0
            || (other.granted
                && waiting.claim.since() != Claim.HOLDS_LOCKS
                && places.of(other.claim.owner()).stream().allMatch(own -> own.granted)));
  }

  /** Requests without locks cannot block each other, nor can those for shared locks. */
  private static boolean excludes(Place<?> one, Place<?> other) {
    return !one.claim.owner().equals(other.claim.owner())
        && (one.claim.kind().takesLocks() || other.claim.kind().takesLocks())
        && (one.claim.kind() != Kind.SHARED_LOCK || other.claim.kind() != Kind.SHARED_LOCK);
  }

  private void grant(Place<W> place, long now) {
    Predicate<Place<W>> wounded = other -> other.granted && excludes(other, place);
    for (Place<W> other = places.rival(place.claim, wounded);
        other != null;
        other = places.rival(place.claim, wounded)) {
      remove(other);
    }
    // A renewal does not prolong a reservation, or its owner would decide how long others wait.
    if (!isReservation(place)) {
      place.until = now + place.grantNanos;
    }
    place.granted = true;
    respond(place, /* free= */ true);
  }

  /** Removes and returns all waiting requests. Ends all places. */
  public List<W> takeAll() {
    places.all().forEach(this::remove);
    List<W> all = Stream.concat(waiters().map(Waiter::what), served.stream().map(Served::what))
        .toList();
    atKeys.clear();
    atRanges.clear();
    served.clear();
    size = 0;
    return all;
  }
}

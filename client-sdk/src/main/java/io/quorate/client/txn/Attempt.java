package io.quorate.client.txn;

import io.quorate.client.Authorization;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RangeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One run of a transaction, with the keys that had conflicts in earlier runs. Immutable.
 *
 * @param number starts at 1
 * @param since start revision of the first run; 0 before it is known
 * @param id transaction id of this run
 * @param contended keys for which this run waits in the queue before it starts, and the locks that
 *     it will need
 * @param reserved what this run reserves before it starts, instead of waiting for contended keys
 * @param ticket admission of the first run
 * @param authorization must permit the commit
 */
record Attempt(
    int number,
    long since,
    Bytes id,
    SortedMap<Bytes, LockMode> contended,
    Reserved reserved,
    TransactionAdmission.Ticket ticket,
    Authorization authorization) {
  /** Number of runs after which a transaction reserves its keys, whatever its conflicts were. */
  private static final int UNRESERVED_MAX = 6;

  /** Maximum number of contended keys. Conflicts at further keys are found again. */
  private static final int CONTENDED_MAX = 16;

  Attempt {
    contended = Collections.unmodifiableSortedMap(contended);
  }

  static Attempt first(Bytes id, TransactionAdmission.Ticket ticket) {
    return new Attempt(1, 0, id, new TreeMap<>(), Reserved.NOTHING, ticket, Authorization.NONE);
  }

  Attempt with(Authorization other) {
    return new Attempt(number, since, id, contended, reserved, ticket, other);
  }

  /** Records the start revision of the first run. */
  Attempt at(long start) {
    return since == 0
        ? new Attempt(number, start, id, contended, reserved, ticket, authorization)
        : this;
  }

  /** Creates a next run that neither waits for keys nor reserves them. */
  Attempt withoutClaims(Bytes nextId) {
    return new Attempt(
        number + 1, since, nextId, new TreeMap<>(), Reserved.NOTHING, ticket, authorization);
  }

  /** Creates the next run after a conflict. */
  Attempt after(ConflictException met, Bytes nextId) {
    List<KeyRange> lost = lost(met);
    if (!reserved.isEmpty() || needsReservation(met, lost)) {
      return new Attempt(
          number + 1, since, nextId, new TreeMap<>(), reserved.with(met), ticket, authorization);
    }
    SortedMap<Bytes, LockMode> keys = new TreeMap<>(contended);
    for (KeyRange range : lost) {
      if (range.isSingle() && (keys.size() < CONTENDED_MAX || keys.containsKey(range.start()))) {
        keys.put(range.start(), met.lockMode(range.start()));
      }
    }
    return new Attempt(number + 1, since, nextId, keys, reserved, ticket, authorization);
  }

  /**
   * Returns where the run had conflicts. Of a range that another one reads, only its writes count.
   */
  private static List<KeyRange> lost(ConflictException met) {
    List<KeyRange> lost = new ArrayList<>();
    if (!met.conflict().contended().isEmpty()) {
      lost.add(KeyRange.single(met.conflict().contended()));
    }
    RangeSet readByOthers = new RangeSet();
    for (ForeignLock lock : met.conflict().inTheWay()) {
      if (lock.write() || lock.range().isSingle()) {
        lost.add(lock.range());
      } else {
        readByOthers.add(lock.range());
      }
    }
    met.written().stream().filter(readByOthers::overlaps).forEach(lost::add);
    return lost;
  }

  /**
   * Returns whether turns at single keys cannot help: plain writes ignore them, and they do not
   * cover a range or many keys.
   */
  private boolean needsReservation(ConflictException met, List<KeyRange> lost) {
    RangeSet lostKeys = RangeSet.of(lost);
    return !met.accessed().isEmpty()
        && (number >= UNRESERVED_MAX
            || (number > 1 && met.accessed().size() > CONTENDED_MAX)
            || (met.conflict().overwritten()
                && contended.containsKey(met.conflict().contended()))
            || met.accessed().stream()
                .anyMatch(range -> !range.isSingle() && lostKeys.overlaps(range)));
  }

  /**
   * Returns the contended keys that this run does not access, so that others need not wait for it
   * there.
   */
  List<Bytes> unusedKeys(List<KeyWrite> writes, List<KeyRange> reads) {
    return contended.keySet().stream()
        .filter(key -> writes.stream().noneMatch(write -> write.key().equals(key))
            && reads.stream().noneMatch(read -> read.contains(key)))
        .toList();
  }
}

package io.quorate.client.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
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
 * @param contended keys for which this run waits in the queue before it starts, and whether it will write them
 */
record Attempt(int number, long since, Bytes id, SortedMap<Bytes, Boolean> contended) {
  /** Maximum number of contended keys. Conflicts at further keys are found again. */
  private static final int CONTENDED_MAX = 16;

  Attempt {
    contended = Collections.unmodifiableSortedMap(contended);
  }

  static Attempt first(Bytes id) {
    return new Attempt(1, 0, id, new TreeMap<>());
  }

  /** Records the start revision of the first run. */
  Attempt at(long start) {
    return since == 0 ? new Attempt(number, start, id, contended) : this;
  }

  /** Creates the next run after a conflict. */
  Attempt after(ConflictException conflict, Bytes nextId) {
    SortedMap<Bytes, Boolean> keys = new TreeMap<>(contended);
    if (!conflict.conflict().contended().isEmpty()) {
      record(conflict, conflict.conflict().contended(), keys);
    }
    for (ForeignLock lock : conflict.conflict().inTheWay()) {
      if (lock.range().isSingle()) {
        record(conflict, lock.range().start(), keys);
      }
    }
    return new Attempt(number + 1, since, nextId, keys);
  }

  private static void record(
      ConflictException conflict, Bytes key, SortedMap<Bytes, Boolean> keys) {
    if (keys.size() < CONTENDED_MAX || keys.containsKey(key)) {
      keys.put(key, conflict.mayWrite(key));
    }
  }

  /** Returns the contended keys that this run does not access, so that others need not wait for it there. */
  List<Bytes> unusedKeys(List<KeyWrite> writes, List<KeyRange> reads) {
    return contended.keySet().stream()
        .filter(key -> writes.stream().noneMatch(write -> write.key().equals(key))
            && reads.stream().noneMatch(read -> read.contains(key)))
        .toList();
  }
}

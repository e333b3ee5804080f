package io.quorate.region.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Turns at a key are granted by age, one at a time unless all only read it. No request waits longer
 * than its timeout.
 */
final class LockQueueTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final TxnId HOLDER = new TxnId(9, 9);
  private static final long PLACE_TIMEOUT = 40;
  private static final long TIMEOUT = 200;

  private final LockTable locks = new LockTable();
  private final LockQueue<String> queue = new LockQueue<>(PLACE_TIMEOUT);

  private static TxnId txn(long since) {
    return new TxnId(1, since);
  }

  private void add(String name, Bytes key, long since) {
    add(name, key, since, true);
  }

  private void add(String name, Bytes key, long since, boolean writes) {
    queue.add(new LockQueue.Waiter<>(
        KeyRange.single(key), txn(since), writes, since, since > 0, TIMEOUT, name));
  }

  private List<String> due(long now) {
    return queue.due(locks, now).stream()
        .map(served -> served.what() + (served.free() ? "" : " in vain"))
        .toList();
  }

  private void lock(Bytes key, TxnId by) {
    locks.apply(List.of(new LockChange.Write(
        key,
        new WriteLock(
            key,
            new LockHolder(by, 5, key, 1000),
            6,
            new WriteLock.Intent(0, false, 0, Bytes.EMPTY),
            List.of()))));
  }

  private void unlock(Bytes key) {
    locks.apply(List.of(new LockChange.Write(key, null)));
  }

  @Test
  void oldestWaiterLocksFirstAndTheNextAfterItsRelease() {
    lock(A, HOLDER);
    add("young", A, 30);
    add("old", A, 10);
    add("middle", A, 20);
    add("elsewhere", B, 40);
    assertThat(due(0)).containsExactly("elsewhere");
    unlock(A);
    assertThat(due(1)).containsExactly("old");
    assertThat(due(2)).isEmpty();
    lock(A, txn(10));
    queue.locked(A, txn(10));
    assertThat(due(3)).isEmpty();
    unlock(A);
    assertThat(due(4)).containsExactly("middle");
    // A transaction that does not use its turn cannot block others forever.
    assertThat(due(4 + PLACE_TIMEOUT - 1)).isEmpty();
    assertThat(due(4 + PLACE_TIMEOUT)).containsExactly("young");
    assertThat(queue.isIdle()).isFalse();
    assertThat(due(4 + 3 * PLACE_TIMEOUT)).isEmpty();
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void reservationBlocksOthersUntilReleased() {
    add("one", A, 10);
    add("other", A, 20);
    assertThat(due(0)).containsExactly("one");
    assertThat(queue.isTaken(A, txn(20), true)).isTrue();
    assertThat(queue.isTaken(A, txn(20), false)).isTrue();
    assertThat(queue.isTaken(A, txn(10), true)).isFalse();
    assertThat(queue.isTaken(B, txn(20), true)).isFalse();
    assertThat(queue.leave(A, txn(10))).isEmpty();
    assertThat(due(1)).containsExactly("other");
    add("third", A, 30);
    assertThat(queue.leave(A, txn(30))).containsExactly("third");
    assertThat(queue.size()).isZero();
  }

  @Test
  void readersShareAReservationButDoNotOvertakeAnOlderWriter() {
    add("reads", A, 10, false);
    add("reads, too", A, 20, false);
    add("writes", A, 30);
    add("reads later", A, 40, false);
    assertThat(due(0)).containsExactly("reads", "reads, too");
    assertThat(queue.isTaken(A, txn(40), false)).isFalse();
    assertThat(queue.isTaken(A, txn(40), true)).isTrue();
    queue.leave(A, txn(10));
    assertThat(due(1)).isEmpty();
    queue.leave(A, txn(20));
    assertThat(due(2)).containsExactly("writes");
  }

  @Test
  void nonLockingRequestsShareABatchWithOthers() {
    lock(A, HOLDER);
    add("old", A, 10);
    add("put", A, 0);
    add("another put", A, 0);
    unlock(A);
    assertThat(due(1)).containsExactly("put", "another put", "old");
  }

  @Test
  void timeoutHasAnEnd() {
    lock(A, HOLDER);
    add("one", A, 10);
    assertThat(due(TIMEOUT - 1)).isEmpty();
    assertThat(due(TIMEOUT)).containsExactly("one in vain");
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void ownLocksAndSharedReadLocksDoNotConflict() {
    lock(A, txn(10));
    add("own", A, 10);
    assertThat(due(0)).containsExactly("own");
    unlock(A);
    locks.apply(List.of(
        new LockChange.Read(new ReadLock(KeyRange.ALL, new LockHolder(HOLDER, 5, B, 1000)), true)));
    add("reads", B, 20, false);
    add("writes", A, 30);
    assertThat(due(1 + PLACE_TIMEOUT)).containsExactly("reads");
    assertThat(queue.takeAll()).containsExactly("writes");
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void capacityIsLimited() {
    lock(A, HOLDER);
    for (int i = 0; i < LockQueue.MAX_WAITING; i++) {
      add("number " + i, A, 10 + i);
    }
    assertThat(queue.add(
            new LockQueue.Waiter<>(KeyRange.single(A), HOLDER, true, 5, true, TIMEOUT, "one more")))
        .isFalse();
    assertThat(queue.size()).isEqualTo(LockQueue.MAX_WAITING);
    assertThat(due(TIMEOUT)).hasSize(LockQueue.MAX_WAITING);
    assertThat(queue.size()).isZero();
  }
}

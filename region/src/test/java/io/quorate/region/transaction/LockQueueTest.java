package io.quorate.region.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.transaction.Claim.Kind;
import java.util.List;
import java.util.Map;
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
    locks.apply(List.of(LockChange.held(new WriteLock(
        key,
        new LockHolder(by, 5, key, 1000),
        6,
        new WriteLock.Intent(0, false, 0, Bytes.EMPTY),
        List.of()))));
  }

  private void unlock(Bytes key) {
    locks.apply(List.of(new LockChange.Write(TxnKey.first(key), null)));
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

  private static KeyRange range(String start, String end) {
    return KeyRange.of(Bytes.utf8(start), Bytes.utf8(end));
  }

  private void reserve(int since, KeyRange range, boolean writes) {
    queue.add(
        new Claim(
            Kind.RESERVATION,
            txn(since),
            since,
            List.of(range),
            writes ? List.of(range) : List.of()),
        new LockQueue.Times(TIMEOUT, 2 * TIMEOUT, PLACE_TIMEOUT),
        "txn " + since);
  }

  private static Claim write(int since, KeyRange range) {
    return new Claim(Kind.WRITE, txn(since), since, List.of(), List.of(range));
  }

  @Test
  void aRefusedWriteKeepsItsAgeAndHoldsBackOnlyYoungerLocksOnItsKeys() {
    lock(A, HOLDER);
    queue.addRefused(write(20, range("a", "c")), TIMEOUT, PLACE_TIMEOUT);
    add("older", B, 10);
    add("younger", B, 30);
    assertThat(due(0)).containsExactly("older");
    assertThat(queue.overtakes(KeyRange.single(B), txn(10), true)).isFalse();
    assertThat(queue.overtakes(range("ab", "ac"), txn(99), false)).isTrue();
    assertThat(queue.overtakes(range("c", "d"), txn(99), true)).isFalse();
    queue.leave(B, txn(10));
    queue.addRefused(write(20, range("a", "c")).with(txn(20), 50), TIMEOUT, PLACE_TIMEOUT);
    unlock(A);
    assertThat(due(1)).isEmpty();
    queue.leave(txn(20), Kind.WRITE);
    assertThat(due(2)).containsExactly("younger");
  }

  @Test
  void aWriteWaitsForTheEndOfAReservationWhichItsOwnerPasses() {
    reserve(9, range("b", "d"), true);
    assertThat(due(0)).containsExactly("txn 9");
    KeyRange key = KeyRange.single(Bytes.utf8("c"));
    Map.of("write", txn(50), "owner", txn(9), "unnamed", LockQueue.NO_TRANSACTION)
        .forEach((name, id) ->
            queue.add(new LockQueue.Waiter<>(key, id, true, 0, false, PLACE_TIMEOUT, name)));
    assertThat(due(1)).containsExactlyInAnyOrder("owner", "unnamed");

    queue.leave(txn(9), Kind.RESERVATION);

    assertThat(queue.due(List.of(), locks, 2))
        .containsExactly(new LockQueue.Served<>("write", true));
  }

  @Test
  void waitingWritesComeFirstAndThenTheOldestReservation() {
    reserve(9, range("b", "d"), true);
    assertThat(due(0)).containsExactly("txn 9");
    reserve(5, range("e", "g"), true);
    reserve(3, range("c", "f"), true);
    reserve(4, range("x", "y"), true);
    assertThat(queue.reservedKey(write(50, range("d", "e")))).isEmpty();
    assertThat(queue.reservedKey(write(50, range("a", "c")))).contains(Bytes.utf8("b"));
    queue.addRefused(
        write((int) Claim.MET_RESERVATION, range("a", "d")), PLACE_TIMEOUT, PLACE_TIMEOUT);
    assertThat(due(1)).containsExactly("txn 4");
    queue.leave(txn(9), Kind.RESERVATION);
    assertThat(due(2)).isEmpty();
    queue.leave(txn(Claim.MET_RESERVATION), Kind.WRITE);
    assertThat(due(2)).containsExactly("txn 3");
    assertThat(due(2 + PLACE_TIMEOUT)).containsExactly("txn 5");
    assertThat(due(2 + 2 * PLACE_TIMEOUT)).isEmpty();
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void theNextAttemptKeepsTheReservationAlthoughAnOlderTransactionWaits() {
    reserve(8, range("b", "d"), true);
    assertThat(due(0)).containsExactly("txn 8");
    reserve(2, range("b", "d"), true);
    queue.transfer(txn(8), txn(9));
    reserve(9, range("b", "d"), true);
    assertThat(due(1)).containsExactly("txn 9");
    assertThat(queue.isReserved(range("c", "e"), txn(9))).isFalse();
    assertThat(queue.isReserved(range("c", "e"), txn(8))).isTrue();
  }

  @Test
  void aRenewalDoesNotProlongAReservation() {
    reserve(8, range("b", "d"), true);
    assertThat(due(0)).containsExactly("txn 8");
    reserve(8, range("b", "d"), true);
    assertThat(due(PLACE_TIMEOUT - 1)).containsExactly("txn 8");
    assertThat(due(PLACE_TIMEOUT)).isEmpty();
    assertThat(queue.isReserved(range("b", "c"), txn(1))).isFalse();
  }

  @Test
  void readersShareAReservedRange() {
    reserve(2, range("a", "z"), false);
    reserve(3, range("a", "z"), false);
    reserve(4, range("b", "c"), true);
    assertThat(due(0)).containsExactly("txn 2", "txn 3");
  }

  @Test
  void anOwnerThatWaitsBehindAnOlderRequestLosesItsKeyToIt() {
    add("young at a", A, 30);
    assertThat(due(0)).containsExactly("young at a");
    reserve(10, range("a", "c"), true);
    assertThat(due(1)).isEmpty();
    add("young at b", B, 30);
    assertThat(due(2)).containsExactly("txn 10");
    assertThat(queue.isGranted(KeyRange.single(A), txn(30), true)).isFalse();
  }

  @Test
  void aTransactionWithLocksWaitsOnlyForLocks() {
    add("running", A, 10);
    assertThat(due(0)).containsExactly("running");
    add("holds locks", A, Claim.HOLDS_LOCKS);
    assertThat(due(1)).containsExactly("holds locks");
  }

  @Test
  void aPlaceOutlastsItsRequestForALimitedTime() {
    lock(A, HOLDER);
    reserve(10, range("a", "c"), true);
    assertThat(due(TIMEOUT)).containsExactly("txn 10 in vain");
    assertThat(queue.overtakes(KeyRange.single(B), txn(99), false)).isTrue();
    assertThat(due(2 * TIMEOUT)).isEmpty();
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void writesOfClientsLeavePlacesForTransactionsAndCleanups() {
    for (int i = 0; i < LockQueue.MAX_WAITING; i++) {
      queue.addRefused(write(10 + i, KeyRange.single(A)), TIMEOUT, PLACE_TIMEOUT);
    }
    queue.addRefused(
        new Claim(Kind.CLEANUP, HOLDER, 5, List.of(), List.of(KeyRange.single(B))),
        TIMEOUT,
        PLACE_TIMEOUT);
    assertThat(queue.isFull()).isFalse();
    assertThat(queue.hasPlace(HOLDER, Kind.CLEANUP)).isTrue();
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

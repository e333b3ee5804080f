package io.quorate.region.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class RangeReservationsTest {
  private static final long TTL = 100;

  private final RangeReservations<String> reservations = new RangeReservations<>();

  private static KeyRange range(String start, String end) {
    return KeyRange.of(Bytes.utf8(start), Bytes.utf8(end));
  }

  private static TxnId txn(int age) {
    return new TxnId(0, age);
  }

  private void claim(int since, String start, String end) {
    reservations.add(new RangeReservations.Claim<>(
        txn(since), List.of(range(start, end)), since, TTL, 1000, "txn " + since));
  }

  private List<String> granted(long now) {
    return reservations.due(now).stream()
        .filter(LockQueue.Served::free)
        .map(LockQueue.Served::what)
        .toList();
  }

  @Test
  void waitingWritesComeFirstAndThenTheOldestTransaction() {
    claim(9, "b", "d");
    assertThat(granted(0)).containsExactly("txn 9");
    claim(2, "e", "g");
    claim(1, "c", "f");
    claim(3, "x", "y");
    assertThat(reservations.delay(range("a", "c"), "write")).isTrue();
    assertThat(reservations.delay(range("d", "e"), "other write")).isFalse();
    assertThat(granted(1)).containsExactly("txn 3");
    reservations.end(txn(9), 2);
    assertThat(granted(2)).containsExactly("write", "txn 1");
    assertThat(granted(2 + TTL)).containsExactly("txn 2");
    assertThat(granted(2 + 2 * TTL)).isEmpty();
    assertThat(reservations.isIdle()).isTrue();
  }

  @Test
  void theNextAttemptKeepsTheReservationAlthoughAnOlderTransactionWaits() {
    claim(8, "b", "d");
    assertThat(granted(0)).containsExactly("txn 8");
    claim(1, "b", "d");
    reservations.transfer(txn(8), txn(9));
    claim(9, "b", "d");
    assertThat(granted(1)).containsExactly("txn 9");
    assertThat(reservations.isTaken(range("c", "e"), txn(9))).isFalse();
    assertThat(reservations.isTaken(range("c", "e"), txn(8))).isTrue();
  }
}

package io.quorate.region.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LockMemoryTest {
  private static final int MB = 1 << 20;

  private final LockTable table = new LockTable();
  private long capacity = 4 * MB;
  private final LockMemory memory = new LockMemory(2 * MB, () -> capacity, () -> Stream.of(table));
  private long now;

  private void lock(String name, long start) {
    Bytes key = Bytes.utf8(name);
    WriteLock.Intent intent = new WriteLock.Intent(0, false, 0, Bytes.wrap(new byte[MB]));
    table.apply(List.of(LockChange.held(new WriteLock(
        key, new LockHolder(new TxnId(1, start), start, key, 1), start + 1, intent, List.of()))));
  }

  private boolean admits(long start, int bytes) {
    return admits(new TxnId(1, start), start, bytes);
  }

  private boolean admits(TxnId txn, long start, int bytes) {
    now += TimeUnit.SECONDS.toNanos(1);
    return memory.admits(new LockHolder(txn, start, Bytes.EMPTY, 1), bytes, now);
  }

  @Test
  void onlyOneOfTheTransactionsWithTheSameStartHasPrecedence() {
    lock("a", 5);
    lock("b", 5);
    assertThat(List.of(admits(new TxnId(1, 5), 5, MB), admits(new TxnId(2, 5), 5, MB)))
        .containsExactly(true, false);
  }

  @Test
  void memoryThatOtherStateHasTakenIsMissingFirstForYoungerTransactions() {
    lock("a", 5);
    capacity = 3 * MB;
    assertThat(List.of(admits(7, MB), admits(5, MB), admits(9, 100)))
        .containsExactly(false, true, true);

    capacity = MB;
    assertThat(List.of(admits(5, MB), admits(9, 100))).containsOnly(false);
  }

  @Test
  void aboveTheLimitOnlyTheOldestTransactionAndSmallPrewritesContinue() {
    lock("a", 5);
    assertThat(admits(7, MB)).isTrue();
    lock("b", 7);
    assertThat(List.of(admits(7, MB), admits(5, MB), admits(9, 100)))
        .containsExactly(false, true, true);
    lock("c", 5);
    lock("d", 5);
    assertThat(List.of(admits(5, MB), admits(9, 100))).containsOnly(false);
    table.apply(Stream.of("a", "b", "c", "d")
        .<LockChange>map(key -> new LockChange.Write(TxnKey.first(Bytes.utf8(key)), null))
        .toList());
    assertThat(memory.used()).isZero();
  }
}

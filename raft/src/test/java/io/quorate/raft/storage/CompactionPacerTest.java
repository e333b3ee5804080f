package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.BackgroundBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Follows the limit of a real database in simulated time. */
class CompactionPacerTest {

  private static final long MILLI = 1_000_000;
  private static final int MB = 1 << 20;

  @TempDir
  Path directory;

  private final BackgroundBudget budget = new BackgroundBudget();

  @Test
  void compactionsPauseAfterAStepUntilTheNextOneOrTheEndOfPacing() {
    try (RaftDatabase database = LogFixture.openUnsynced(directory);
        CompactionPacerLoop pacer = new CompactionPacerLoop(database, budget)) {
      long unlimited = database.limiter().getBytesPerSecond();
      List<Boolean> paused = new ArrayList<>();
      for (long millis : List.of(0L, 50L, 51L, 3_000L, 3_050L)) {
        budget.onRequest(millis * MILLI);
        pacer.advance(/* paced= */ true, millis * MILLI);
        paused.add(database.limiter().getBytesPerSecond() <= MB);
      }
      assertThat(paused).containsExactly(false, true, true, false, true);

      pacer.advance(/* paced= */ false, 3_051 * MILLI);
      assertThat(database.limiter().getBytesPerSecond()).isEqualTo(unlimited);
    }
  }

  @Test
  void theLimitCoversCompactionsButNotTheWriteAheadLog() throws RocksDBException {
    try (RaftDatabase database = LogFixture.openUnsynced(directory)) {
      byte[] value = new byte[MB / 4];
      new Random(1).nextBytes(value);
      for (int file = 0; file < 2; file++) {
        long before = database.limiter().getTotalBytesThrough();
        for (byte key = 0; key < 4; key++) {
          database.db().put(database.logFamily(), new byte[] {key}, value);
        }
        database.syncWal();
        assertThat(database.limiter().getTotalBytesThrough()).isEqualTo(before);
        database.flush();
      }
      long flushed = database.limiter().getTotalBytesThrough();
      database.db().compactRange(database.logFamily());

      assertThat(database.limiter().getTotalBytesThrough()).isGreaterThan(flushed + MB);
    }
  }
}

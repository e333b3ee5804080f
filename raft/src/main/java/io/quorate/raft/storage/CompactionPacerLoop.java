package io.quorate.raft.storage;

import io.quorate.admission.BackgroundBudget;
import io.quorate.api.Internal;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDBException;

/**
 * Keeps RocksDB's compactions within a {@link BackgroundBudget}. It charges their time in steps,
 * and nearly stops their writes in the pauses. The limit would slow flushes too, so it is lifted
 * while a memtable waits, and when the {@link WriteBacklog} becomes urgent.
 *
 * <p>Has its own thread. Must be closed before the database.
 *
 * @hidden
 */
@Internal
public final class CompactionPacerLoop implements AutoCloseable {

  /** What compactions may do, and when that is decided again. */
  private enum Phase {
    UNLIMITED(16L << 30, 250),
    /** Long compared with filling a file's buffer, which continues into the pause. */
    STEP(512 << 20, 50),
    PAUSE(1 << 20, 10);

    private final long bytesPerSecond;
    private final Duration check;

    Phase(long bytesPerSecond, int checkMillis) {
      this.bytesPerSecond = bytesPerSecond;
      this.check = Duration.ofMillis(checkMillis);
    }
  }

  /** Short, since a lower rate takes effect only when the bytes of the last period are used up. */
  private static final long REFILL_MICROS = 1_000;

  private final RaftDatabase database;
  private final BackgroundBudget budget;
  private final TaskScheduler thread = new TaskScheduler("compaction-pacer");

  // Confined to the thread.
  private Phase phase = Phase.UNLIMITED;
  private long stepBegins;

  public CompactionPacerLoop(RaftDatabase database, BackgroundBudget budget) {
    this.database = database;
    this.budget = budget;
  }

  /** Creates the limiter of a database. It has no effect without a loop. */
  static RateLimiter newLimiter() {
    return new RateLimiter(Phase.UNLIMITED.bytesPerSecond, REFILL_MICROS);
  }

  public void start() {
    thread.task("pacing of compactions", this::check).every(() -> phase.check);
  }

  private void check() throws RocksDBException {
    long now = System.nanoTime();
    boolean paced = false;
    try {
      paced = budget.isContended(now) && mayPause();
    } finally {
      advance(paced, now);
    }
  }

  /** @param paced whether a compaction is running that may wait for clients */
  void advance(boolean paced, long now) {
    enter(paced ? nextPhase(now) : Phase.UNLIMITED);
  }

  private boolean mayPause() throws RocksDBException {
    if (database.db().getLongProperty("rocksdb.num-running-compactions") == 0) {
      return false;
    }
    WriteBacklog backlog =
        WriteBacklog.of(database.db(), database.families().byName().values());
    return backlog.memtables() == 0 && !backlog.isUrgent();
  }

  private Phase nextPhase(long now) {
    if (phase == Phase.STEP) {
      stepBegins = now + budget.pauseAfter(this, now - stepBegins, now);
    } else if (phase == Phase.UNLIMITED || now - stepBegins >= 0) {
      stepBegins = now;
      return Phase.STEP;
    }
    return Phase.PAUSE;
  }

  private void enter(Phase next) {
    if (next != phase) {
      phase = next;
      database.limiter().setBytesPerSecond(next.bytesPerSecond);
    }
  }

  @Override
  public void close() {
    thread.close();
    enter(Phase.UNLIMITED);
  }
}

package io.quorate.raft.host;

import io.quorate.raft.mailbox.StageLoop;
import io.quorate.raft.storage.PreparedAppend;
import io.quorate.raft.storage.RaftDatabase;
import java.time.Duration;

/**
 * The loops that write for all groups of a host. Thread-safe.
 *
 * @param append makes new log entries durable, with one sync for each round
 * @param apply applies committed entries, with one database write for each round
 */
record HostLoops(StageLoop<PreparedAppend> append, StageLoop<PreparedApply<?>> apply) {
  /** Size at which a round accepts no more groups. The fixed cost of a write no longer matters there. */
  static final int ROUND_BYTES = 1 << 20;

  /** Longer than a usual round, and far shorter than any timeout. */
  private static final Duration MAX_WAIT = Duration.ofMillis(5);

  static HostLoops of(RaftDatabase database, HostThreads threads) {
    StageLoop.Limits limits = new StageLoop.Limits(HostThreads.LOOP_THREADS, ROUND_BYTES, MAX_WAIT);
    return new HostLoops(
        new StageLoop<>(limits, threads.append(), PreparedAppend::writeAll, System::nanoTime),
        new StageLoop<>(
            limits,
            threads.apply(),
            round -> PreparedApply.writeAll(round, database::writeReplayable),
            System::nanoTime));
  }

  /** Adds a thread to a loop whose threads are blocked. */
  void tick() {
    append.wake();
    apply.wake();
  }
}

package io.quorate.raft.storage;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Test;

/**
 * Lincheck switches between appenders, the writer thread and a close. It reports a lost wake-up as
 * a deadlock.
 */
class GroupCommitInterleavingsIT {
  private static final int INTERLEAVINGS = 25;

  /** Holds one record, so that the second appender can find the queue full. */
  private static final RaftDatabaseConfig CONFIG = RaftDatabaseConfig.defaults().withCommit(1, 1);

  private static final class Disk implements GroupCommitLoop.Sink<String> {
    private final Queue<String> records = new ConcurrentLinkedQueue<>();
    private final AtomicInteger writers = new AtomicInteger();
    private volatile boolean overlapped;

    @Override
    public void write(List<String> batch) {
      if (writers.incrementAndGet() > 1) {
        overlapped = true;
      }
      records.addAll(batch);
      writers.decrementAndGet();
    }
  }

  @Test
  void anAppendSucceedsExactlyIfItsRecordIsWritten() {
    Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
      Disk disk = new Disk();
      GroupCommitLoop<String> loop = new GroupCommitLoop<>(
          "commit", CONFIG, new DiskOperations(), record -> 1, disk, reason -> {});
      Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
      Thread other = new Thread(() -> append(loop, disk, "x", acknowledged));
      other.start();
      append(loop, disk, "a", acknowledged);
      loop.close();
      join(other);
      if (disk.overlapped
          || !acknowledged.contains("a")
          || acknowledged.contains("unwritten")
          || acknowledged.size() != disk.records.size()) {
        throw new AssertionError("acknowledged=" + acknowledged + " written=" + disk.records
            + " overlapped=" + disk.overlapped);
      }
    });
  }

  private static void append(
      GroupCommitLoop<String> loop, Disk disk, String record, Queue<String> acknowledged) {
    if (loop.append(record)) {
      acknowledged.add(disk.records.contains(record) ? record : "unwritten");
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}

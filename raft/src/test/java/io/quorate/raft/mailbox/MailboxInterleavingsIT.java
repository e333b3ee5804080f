package io.quorate.raft.mailbox;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Test;

/** Lincheck switches between producers and handlers at every access to shared state. */
class MailboxInterleavingsIT {
  private static final int INTERLEAVINGS = 25;

  /** Runs each task on a new thread, which Lincheck controls. */
  private static final class Threads implements Executor {
    private final Queue<Thread> started = new ConcurrentLinkedQueue<>();

    @Override
    public void execute(Runnable task) {
      Thread thread = new Thread(task);
      thread.start();
      started.add(thread);
    }

    void joinAll() {
      try {
        for (Thread next = started.poll(); next != null; next = started.poll()) {
          next.join();
        }
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  /** Not thread-safe: two calls at once lose an event. */
  private static final class Recorder implements Mailbox.Handler<String> {
    private String handled = "";

    @Override
    public void handle(String event, long sequence, boolean endOfBatch) {
      handled += event;
    }
  }

  private static final class SharedWrite implements StageLoop.Write {
    private final List<String> events;
    private boolean written;

    SharedWrite(List<String> events) {
      this.events = events;
    }

    @Override
    public int bytes() {
      return events.size();
    }

    @Override
    public boolean isWritten() {
      return written;
    }
  }

  @Test
  void aMailboxHandlesEachEventOnceAndInTheOrderOfItsProducer() {
    Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
      Threads threads = new Threads();
      Recorder recorder = new Recorder();
      Mailbox<String> mailbox =
          new Mailbox<>(8, threads, recorder, (failure, sequence, event) -> {});
      threads.execute(() -> mailbox.put("x"));
      mailbox.put("a");
      mailbox.put("b");
      threads.joinAll();
      require(List.of("abx", "axb", "xab").contains(recorder.handled), recorder.handled);
    });
  }

  @Test
  void aStageLoopWritesEachEventOnceBeforeItsGroupHandlesIt() {
    Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
      Threads threads = new Threads();
      Queue<String> disk = new ConcurrentLinkedQueue<>();
      // Without a wait every round is overdue, so the second thread starts whenever it can.
      StageLoop<SharedWrite> loop = new StageLoop<>(
          new StageLoop.Limits(2, 1024, Duration.ZERO),
          threads,
          round -> write(round, disk),
          () -> 0);
      Recorder first = new Recorder();
      Recorder second = new Recorder();
      BatchedStage<String, SharedWrite> busy = stage(loop, first, disk, threads);
      BatchedStage<String, SharedWrite> other = stage(loop, second, disk, threads);
      threads.execute(() -> other.put("x"));
      busy.put("a");
      busy.put("b");
      threads.joinAll();
      require(
          first.handled.equals("ab") && second.handled.equals("x") && disk.size() == 3,
          first.handled + second.handled);
    });
  }

  private static void write(List<SharedWrite> round, Queue<String> disk) {
    for (SharedWrite write : round) {
      disk.addAll(write.events);
      write.written = true;
    }
  }

  private static BatchedStage<String, SharedWrite> stage(
      StageLoop<SharedWrite> loop, Recorder recorder, Queue<String> disk, Executor fallback) {
    return new BatchedStage<>(
        8,
        (event, sequence, last) ->
            recorder.handle(disk.contains(event) ? event : "unwritten", sequence, last),
        (failure, sequence, event) -> {},
        loop,
        SharedWrite::new,
        fallback);
  }

  /** Replaces AssertJ, whose classes Lincheck would have to instrument. */
  private static void require(boolean condition, String handled) {
    if (!condition) {
      throw new AssertionError("handled: " + handled);
    }
  }
}

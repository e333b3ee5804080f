package io.quorate.raft.mailbox;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs actions at the end of the batch that the current thread handles, each once, however often
 * the batch requests it. So a batch wakes each connection once and sends one message for everything
 * that it has made ready. Confined to its thread.
 */
public final class BatchEnd {
  private static final Logger LOG = LoggerFactory.getLogger(BatchEnd.class);
  private static final ThreadLocal<@Nullable BatchEnd> HERE = new ThreadLocal<>();

  private final Set<Runnable> actions = new LinkedHashSet<>();
  /** Batches that are open on this thread, one inside the other. */
  private int open;
  /** Whether the actions run now; what they request in turn follows them. */
  private boolean running;

  private BatchEnd() {}

  /**
   * Runs the action at the end of the current batch, or at once if the thread handles none.
   *
   * @param action the same object each time, so that it runs once; must not block
   */
  public static void run(Runnable action) {
    BatchEnd here = HERE.get();
    if (here == null || (here.open == 0 && !here.running)) {
      action.run();
    } else {
      here.actions.add(action);
    }
  }

  /** Runs a batch, and then the actions that it requested, unless it is a part of another batch. */
  public static void after(Runnable batch) {
    BatchEnd here = begin();
    try {
      batch.run();
    } finally {
      here.end();
    }
  }

  /** Begins a batch on this thread. The caller must {@link #end} it. */
  static BatchEnd begin() {
    BatchEnd here = HERE.get();
    if (here == null) {
      here = new BatchEnd();
      HERE.set(here);
    }
    here.open++;
    return here;
  }

  void end() {
    open--;
    if (open == 0) {
      runAll();
    }
  }

  /** Runs what was requested so far: the batch takes long, or is about to wait. */
  public static void runNow() {
    BatchEnd here = HERE.get();
    if (here != null) {
      here.runAll();
    }
  }

  /** Runs the requested actions. Has no effect inside one of them. */
  void runAll() {
    if (running) {
      return;
    }
    running = true;
    try {
      while (!actions.isEmpty()) {
        Runnable[] due = actions.toArray(new Runnable[0]);
        actions.clear();
        for (Runnable action : due) {
          runOne(action);
        }
      }
    } finally {
      running = false;
    }
  }

  private static void runOne(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException failure) {
      // The other actions belong to other connections.
      LOG.error("action at the end of a batch failed", failure);
    }
  }
}

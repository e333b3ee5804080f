package io.quorate.raft.mailbox;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose handler receives one event at a time, in order, on threads shared with all other
 * mailboxes. Each stage of a group owns one. An idle mailbox uses no thread and almost no memory.
 * Publishers never block.
 *
 * <p>A drain stays on one thread and handles all available events as one batch. After
 * {@link #SLICE} events it moves to the end of the executor's queue. A non-blocking mailbox on a
 * {@link MailboxPool} runs on the thread that publishes its first event, if that thread has a
 * {@link LocalRunQueue}.
 *
 * @param <E> type of the events, each created for one publication
 */
public final class Mailbox<E> extends EventQueue<E> {
  /** Handles an event. The last event of a batch is marked. */
  public interface Handler<E> {
    void handle(E event, long sequence, boolean endOfBatch) throws Exception;
  }

  /** Receives exceptions of the handler. The mailbox continues with the next event. */
  public interface FailureHandler<E> {
    void failed(Throwable failure, long sequence, E event);
  }

  /** Number of events after which a drain releases its thread to other mailboxes. */
  static final int SLICE = 256;

  /** Largest batch that the publishing thread handles itself. */
  static final int LOCAL_BATCH = 1024;

  private final Executor executor;
  private final BlockingMode blockingMode;

  /** Handles a batch on the publishing thread; null if this mailbox only runs on its executor. */
  private final LocalRunQueue.@Nullable Task local;

  public Mailbox(int capacity, Executor executor, Handler<E> handler, FailureHandler<E> failures) {
    this(capacity, executor, handler, failures, BlockingMode.MAY_BLOCK);
  }

  /**
   * Creates a mailbox with a declared blocking mode. The mode matters only on a
   * {@link MailboxPool}.
   */
  public Mailbox(
      int capacity,
      Executor executor,
      Handler<E> handler,
      FailureHandler<E> failures,
      BlockingMode blockingMode) {
    super(capacity, handler, failures);
    this.executor = executor;
    this.blockingMode = blockingMode;
    this.local = executor instanceof MailboxPool && blockingMode != BlockingMode.MAY_BLOCK
        ? new LocalRunQueue.Task(this::runLocally, executor)
        : null;
  }

  /**
   * Like {@link #offer}, for an event on which the handler may block. Only the mailbox's executor
   * handles it.
   */
  public boolean offerBlocking(E event) {
    return add(event, /* beyondCapacity= */ false, /* mayBlock= */ true);
  }

  /**
   * Like {@link #put}, for an event on which the handler may block. Only the mailbox's executor
   * handles it.
   */
  public void putBlocking(E event) {
    add(event, /* beyondCapacity= */ true, /* mayBlock= */ true);
  }

  @Override
  void schedule() {
    if (local == null) {
      executor.execute(this::drain);
    } else if (!LocalRunQueue.takes(local)) {
      executor.execute(this::runOnPool);
    }
  }

  private void drain() {
    int handled = 0;
    while (handled < SLICE) {
      List<E> batch = take();
      if (!handle(batch)) {
        return;
      }
      handled += batch.size();
    }
    schedule();
  }

  private void runOnPool() {
    LocalRunQueue.handle(() -> run(take()));
  }

  private void runLocally() {
    List<E> batch = takeNonBlocking(LOCAL_BATCH);
    if (batch == null) {
      executor.execute(this::runOnPool);
    } else {
      run(batch);
    }
  }

  private void run(List<E> batch) {
    if (blockingMode == BlockingMode.NON_BLOCKING_WITH_TASKS) {
      LocalRunQueue.acceptCallbacks();
    }
    if (handle(batch)) {
      schedule();
    }
  }
}

package io.quorate.raft.mailbox;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stage of one group whose disk writes are combined with those of other groups. jraft's handlers
 * write synchronously, one group at a time. So a {@link StageLoop} makes the write for a batch of
 * events first. The handler then receives the events, finds its write done, and does not block. A
 * batch that the loop has not written reaches the handler on another executor, and the handler
 * writes it. Thread-safe.
 *
 * @param <E> type of the events
 * @param <W> type of the writes
 */
public final class BatchedStage<E, W extends StageLoop.Write> extends EventQueue<E> {
  private static final Logger LOG = LoggerFactory.getLogger(BatchedStage.class);

  /** Prepares writes. Never runs concurrently with the stage's handler. */
  public interface Preparer<E, W> {
    /**
     * Returns the write that the handler would make for the events; null if it cannot be shared.
     * Changes nothing.
     */
    @Nullable
    W prepare(List<E> events);
  }

  private final StageLoop<W> loop;
  private final Preparer<E, W> preparer;
  private final Executor fallback;

  /** @param fallback handles the batches that the loop has not written; its threads may block */
  public BatchedStage(
      int capacity,
      Mailbox.Handler<E> handler,
      Mailbox.FailureHandler<E> failures,
      StageLoop<W> loop,
      Preparer<E, W> preparer,
      Executor fallback) {
    super(capacity, handler, failures);
    this.loop = loop;
    this.preparer = preparer;
    this.fallback = fallback;
  }

  @Override
  void schedule() {
    loop.submit(this);
  }

  /**
   * Takes the queued events and prepares their write. Returns null if they went to the fallback.
   */
  StageLoop.@Nullable Prepared<W> prepare() {
    List<E> events = take();
    W write = tryPrepare(events);
    if (write == null) {
      finish(events, /* written= */ false);
      return null;
    }
    return new StageLoop.Prepared<>(write, () -> finish(events, write.isWritten()));
  }

  private @Nullable W tryPrepare(List<E> events) {
    try {
      return preparer.prepare(events);
    } catch (RuntimeException | Error failure) {
      // The handler repeats the work, and stops its group if it fails too.
      LOG.debug("preparing a shared write failed", failure);
      return null;
    }
  }

  private void finish(List<E> events, boolean written) {
    if (written) {
      deliver(events);
    } else {
      fallback.execute(() -> deliver(events));
    }
  }

  private void deliver(List<E> events) {
    if (handle(events)) {
      schedule();
    }
  }
}

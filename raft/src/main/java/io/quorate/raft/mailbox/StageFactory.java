package io.quorate.raft.mailbox;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets a host provide the queues of a jraft node's stages. jraft creates its stages without a
 * reference to the host, so the factory is bound to the thread that starts the node.
 */
public abstract class StageFactory {
  private static final ThreadLocal<@Nullable StageFactory> STARTING = new ThreadLocal<>();

  /** Returns the factory of the node that this thread is starting. */
  public static Optional<StageFactory> current() {
    return Optional.ofNullable(STARTING.get());
  }

  /** Starts a node so that it uses this factory. */
  public final void whileStarting(Runnable start) {
    STARTING.set(this);
    try {
      start.run();
    } finally {
      STARTING.remove();
    }
  }

  /**
   * Returns the queue for the stage with this type of events; empty if the stage is a plain
   * {@link Mailbox}.
   */
  public abstract <E> Optional<EventQueue<E>> create(
      Class<?> eventType,
      int capacity,
      Mailbox.Handler<E> handler,
      Mailbox.FailureHandler<E> failures);
}

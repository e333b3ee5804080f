package com.lmax.disruptor.dsl;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.WaitStrategy;
import io.quorate.raft.mailbox.BlockingMode;
import io.quorate.raft.mailbox.EventQueue;
import io.quorate.raft.mailbox.Mailbox;
import io.quorate.raft.mailbox.MailboxThreads;
import io.quorate.raft.mailbox.StageFactory;
import io.quorate.raft.mailbox.StandIn;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the ring for one stage of a jraft group. It starts no thread: the handler runs on the
 * shared {@link MailboxThreads}.
 */
public final class Disruptor<T> implements StandIn {
  /** Package of jraft's log manager, the only stage whose handler blocks on disk I/O. */
  private static final String PARKING_STAGE = "com.alipay.sofa.jraft.storage.";

  /** Stage of jraft that appends proposals to the log. */
  private static final String PROPOSING_STAGE = "com.alipay.sofa.jraft.core.NodeImpl$";

  private final EventFactory<T> factory;
  private final int capacity;
  private @Nullable EventHandler<? super T> handler;
  private @Nullable ExceptionHandler<? super T> failures;
  private @Nullable EventQueue<T> mailbox;

  @SuppressWarnings("unused") // The parameters are defined by jraft.
  public Disruptor(
      EventFactory<T> eventFactory,
      int ringBufferSize,
      ThreadFactory threadFactory,
      ProducerType producerType,
      WaitStrategy waitStrategy) {
    this.factory = eventFactory;
    this.capacity = ringBufferSize;
  }

  @SafeVarargs
  public final EventHandlerGroup<T> handleEventsWith(EventHandler<? super T>... handlers) {
    if (handlers.length != 1 || handler != null) {
      throw new IllegalStateException("a ring has one handler");
    }
    handler = handlers[0];
    return new EventHandlerGroup<>();
  }

  public void setDefaultExceptionHandler(ExceptionHandler<? super T> exceptionHandler) {
    failures = exceptionHandler;
  }

  public RingBuffer<T> start() {
    EventHandler<? super T> events = handler;
    ExceptionHandler<? super T> failed = failures;
    if (events == null || failed == null || mailbox != null) {
      throw new IllegalStateException(
          "a ring starts once, with a handler and an exception handler");
    }
    EventQueue<T> started = StageFactory.current()
        .flatMap(stages -> stages.<T>create(
            factory.newInstance().getClass(),
            capacity,
            events::onEvent,
            failed::handleEventException))
        .orElseGet(() -> plainMailbox(events, failed));
    mailbox = started;
    return new RingBuffer<>(factory, started);
  }

  private Mailbox<T> plainMailbox(
      EventHandler<? super T> events, ExceptionHandler<? super T> failed) {
    MailboxThreads threads = MailboxThreads.shared();
    Executor executor = parks(factory.getClass()) ? threads.log() : threads.compute();
    return new Mailbox<>(
        capacity,
        executor,
        events::onEvent,
        failed::handleEventException,
        wakesReplicators(factory.getClass())
            ? BlockingMode.NON_BLOCKING_WITH_TASKS
            : BlockingMode.MAY_BLOCK);
  }

  /** Accepts no more events and waits until the queued ones are handled. */
  public void shutdown() {
    if (mailbox != null) {
      mailbox.close();
    }
  }

  /**
   * Returns whether the stage with these events submits only one kind of task to jraft's pools:
   * waking replicators.
   */
  public static boolean wakesReplicators(Class<?> eventFactory) {
    return eventFactory.getName().startsWith(PROPOSING_STAGE);
  }

  /** Returns whether the stage with these events blocks on disk I/O in its handler. */
  public static boolean parks(Class<?> eventFactory) {
    return eventFactory.getName().startsWith(PARKING_STAGE);
  }
}

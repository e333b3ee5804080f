package io.quorate.raft.transport;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the bytes of log entries that all leaders of this store have sent to one other store
 * without a response. A leader keeps a request in memory until its response arrives. Senders that
 * wait are served in order, one request each. Thread-safe.
 *
 * <p>A sender checks the window before it reads the log, and the request is counted when it is
 * complete. So each sending thread can exceed the limit by one request, and an entry of any size
 * passes.
 *
 * @hidden
 */
@Internal
public final class SendWindow {
  private static final Logger LOG = LoggerFactory.getLogger(SendWindow.class);

  /** Sends the entries of one group to one follower. */
  public interface Sender {
    /** Continues to send. May block on disk I/O. */
    void resume();
  }

  private final LongSupplier limit;
  private final Executor executor;

  /** At most one element for each follower. */
  @GuardedBy("this")
  private final Set<Sender> waiting = new LinkedHashSet<>();

  /** The resumed sender, which may send one request ahead of those that wait. */
  @GuardedBy("this")
  private @Nullable Sender resumed;

  @GuardedBy("this")
  private boolean resuming;

  @GuardedBy("this")
  private long bytes;

  /** Whether there is room and no sender waits. Saves the lock for each entry in the usual case. */
  private volatile boolean open = true;

  /**
   * Creates an empty window.
   *
   * @param limit returns the current limit in bytes, at least 1
   * @param executor resumes senders, so its tasks may block
   */
  SendWindow(LongSupplier limit, Executor executor) {
    this.limit = limit;
    this.executor = executor;
  }

  /** Returns whether the sender may read another entry. If not, it must call {@link #await}. */
  public boolean admits(Sender sender) {
    if (open) {
      return true;
    }
    synchronized (this) {
      return sender.equals(resumed);
    }
  }

  /**
   * Resumes the sender once, on another thread, when there is room and all earlier senders were
   * resumed.
   */
  public void await(Sender sender) {
    synchronized (this) {
      waiting.add(sender);
      open = false;
    }
    startResuming();
  }

  /** Counts a request until the returned callback receives its response or failure. */
  InvokeCallback track(int requestBytes, InvokeCallback callback) {
    synchronized (this) {
      resumed = null;
      add(requestBytes);
    }
    AtomicBoolean released = new AtomicBoolean();
    return (response, failure) -> {
      if (released.compareAndSet(false, true)) {
        add(-requestBytes);
        startResuming();
      }
      callback.complete(response, failure);
    };
  }

  private synchronized void add(long difference) {
    bytes += difference;
    open = waiting.isEmpty() && hasCapacity();
  }

  @GuardedBy("this")
  private boolean hasCapacity() {
    return bytes < limit.getAsLong();
  }

  private void startResuming() {
    synchronized (this) {
      if (resuming || waiting.isEmpty() || !hasCapacity()) {
        return;
      }
      resuming = true;
    }
    executor.execute(this::resumeNext);
  }

  /** Resumes one sender per task, so that a long catch-up does not occupy a shared thread. */
  private void resumeNext() {
    Sender next = takeNext();
    try {
      if (next != null) {
        next.resume();
      }
    } catch (RuntimeException e) {
      // A group whose log cannot be read must not stop the other groups.
      LOG.error("replication failed to resume: {}", next, e);
    } finally {
      synchronized (this) {
        resumed = null;
        resuming = false;
      }
      startResuming();
    }
  }

  private synchronized @Nullable Sender takeNext() {
    if (!hasCapacity()) {
      return null;
    }
    Iterator<Sender> first = waiting.iterator();
    resumed = first.next();
    first.remove();
    open = waiting.isEmpty();
    return resumed;
  }
}

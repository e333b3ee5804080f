package io.quorate.raft.host.replication;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.raft.transport.SendWindow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log as one replicator sees it: it seems to end while the follower's {@link SendWindow} is
 * full. The replicator then waits as for a new entry, and the window wakes it. jraft calls this
 * class under the replicator's lock.
 */
final class WindowedLog extends ForwardingLogManager implements SendWindow.Sender {
  /** The id of a wait for the window. jraft's own ids count up from 1. */
  private static final long WINDOW_WAIT = Long.MAX_VALUE;

  private final SendWindow window;
  private final Consumer<LogEntry> sent;
  private final String name;

  /** Wakes the replicator; null until its first wait. */
  private volatile @Nullable Runnable wake;

  private boolean refused;
  private long logWait;

  WindowedLog(LogManager log, SendWindow window, Consumer<LogEntry> sent, String name) {
    super(log);
    this.window = window;
    this.sent = sent;
    this.name = name;
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    refused = !window.admits(this);
    if (!refused) {
      LogEntry entry = super.getEntry(index);
      if (entry != null) {
        sent.accept(entry);
      }
      return entry;
    }
    if (wake != null) {
      // A replicator that already waits for a new entry does not call wait again.
      window.await(this);
    }
    return null;
  }

  @Override
  public long wait(long lastIndex, NewLogCallback callback, Object argument) {
    wake = () -> callback.onNewLog(argument, 0);
    if (logWait > 0) {
      // The window may have ended the previous wait. Two waits would both renew themselves forever.
      removeWaiter(logWait);
      logWait = 0;
    }
    if (refused) {
      window.await(this);
      return WINDOW_WAIT;
    }
    logWait = super.wait(lastIndex, callback, argument);
    return logWait;
  }

  @Override
  public void resume() {
    Runnable replicator = wake;
    if (replicator != null) {
      replicator.run();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}

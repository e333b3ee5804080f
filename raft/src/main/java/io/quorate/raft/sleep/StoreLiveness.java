package io.quorate.raft.sleep;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the store heartbeats of other stores. Thread-safe.
 *
 * <p>An epoch is a period in which a store's heartbeats arrived on one stream without a gap. Within
 * an epoch the store has not restarted, and none of its messages was lost. Times are monotonic
 * milliseconds.
 */
public final class StoreLiveness {
  /** The epoch of a store that is silent or disconnected. */
  public static final long DOWN = 0;

  /** What the connections to and from a store have shown since its last heartbeat. */
  private enum Connection {
    OPEN,
    CLOSED,
    REFUSED
  }

  private record Contact(long epoch, long heartbeatMillis, Connection connection) {
    Contact down(Connection now) {
      return new Contact(DOWN, heartbeatMillis, now);
    }
  }

  private final long timeoutMillis;
  private final Map<Long, Contact> contacts = new ConcurrentHashMap<>();
  private final AtomicLong epochs = new AtomicLong();

  /** @param timeoutMillis time without a heartbeat that ends an epoch */
  public StoreLiveness(long timeoutMillis) {
    this.timeoutMillis = timeoutMillis;
  }

  public void onHeartbeat(long store, long now) {
    contacts.compute(store, (id, last) -> {
      long epoch = epoch(last, now);
      return new Contact(epoch == DOWN ? epochs.incrementAndGet() : epoch, now, Connection.OPEN);
    });
  }

  /** Called when the store has opened a stream. Messages on its previous one may be lost. */
  public void onStreamOpened(long store) {
    contacts.computeIfPresent(store, (id, last) -> last.down(Connection.OPEN));
  }

  /** Called when the stream from the store has ended. */
  public void onStreamEnded(long store) {
    contacts.computeIfPresent(
        store,
        (id, last) ->
            last.connection() == Connection.REFUSED ? last : last.down(Connection.CLOSED));
  }

  /**
   * Called when a connection attempt has failed. Has no effect while the store's heartbeats arrive.
   */
  public void onRefused(long store, long now) {
    contacts.compute(store, (id, last) -> {
      if (last == null) {
        return new Contact(DOWN, now - timeoutMillis, Connection.REFUSED);
      }
      return epoch(last, now) == DOWN ? last.down(Connection.REFUSED) : last;
    });
  }

  /**
   * Called when a connection attempt has succeeded. A store of an older build shows its return by
   * nothing else.
   */
  public void onReached(long store) {
    contacts.computeIfPresent(
        store,
        (id, last) -> last.connection() == Connection.OPEN ? last : last.down(Connection.OPEN));
  }

  /** Returns the store's current epoch, or {@link #DOWN}. */
  public long epoch(long store, long now) {
    return epoch(contacts.get(store), now);
  }

  private long epoch(@Nullable Contact last, long now) {
    return last == null || now - last.heartbeatMillis() >= timeoutMillis ? DOWN : last.epoch();
  }

  /** Returns whether the last connection to or from the store has ended or failed. */
  public boolean isDisconnected(long store) {
    Contact last = contacts.get(store);
    return last != null && last.connection() != Connection.OPEN;
  }

  /** Returns whether the store is down and refuses connections. */
  public boolean isRefusing(long store) {
    Contact last = contacts.get(store);
    return last != null && last.connection() == Connection.REFUSED;
  }

  /** Returns the time since the store's last heartbeat; the timeout if it has sent none. */
  public long silentMillis(long store, long now) {
    Contact last = contacts.get(store);
    return last == null ? timeoutMillis : Math.max(0, now - last.heartbeatMillis());
  }
}

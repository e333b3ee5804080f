package io.quorate.spring;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One session of this process, replaced when it is lost. Thread-safe; blocks while a session is
 * made.
 */
public final class SharedSession implements AutoCloseable {
  private final KvClient client;
  private final Duration ttl;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Session> session;

  /** Same as {@link #SharedSession(KvClient, Duration)}. */
  public SharedSession(QuorateClient client, Duration ttl) {
    this((KvClient) client, ttl);
  }

  /**
   * Makes no session yet.
   *
   * @param ttl time after which what this process owns is released if it fails; at least 1 s
   */
  public SharedSession(KvClient client, Duration ttl) {
    if (ttl.toSeconds() < 1) {
      throw new IllegalArgumentException("the TTL of a session must be at least 1 s, not " + ttl);
    }
    this.client = client;
    this.ttl = ttl;
  }

  /** A session that is not known to be lost. */
  public Session get() {
    return current().join();
  }

  /** Returns the session, or the attempt to create one. Does not block. */
  synchronized CompletableFuture<Session> current() {
    CompletableFuture<Session> known = session;
    if (known == null
        || known.isCompletedExceptionally()
        || (known.isDone() && known.join().isLost())) {
      known = client.leases().session(ttl.toSeconds());
      session = known;
    }
    return known;
  }

  /** Releases all that is owned under it. */
  @Override
  public void close() {
    CompletableFuture<Session> known;
    synchronized (this) {
      known = session;
      session = null;
    }
    Session last = known == null ? null : known.exceptionally(failure -> null).join();
    if (last != null && !last.isLost()) {
      last.end().join();
    }
  }
}

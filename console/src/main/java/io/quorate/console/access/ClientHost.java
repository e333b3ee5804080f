package io.quorate.console.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.client.transport.TlsConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps one client of the cluster for each user who is at work, so that every request has that
 * user's rights and none waits for a new connection. Thread-safe.
 */
public final class ClientHost implements AutoCloseable {
  /** Users at once, with the one who has not logged in. */
  private static final int CLIENTS_MAX = 32;

  private static final long IDLE_NANOS_MAX = Duration.ofMinutes(5).toNanos();

  private final ClientConfig config;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<Optional<Login>, Entry> clients = new HashMap<>();

  @GuardedBy("this")
  private boolean closed;

  /** A client and who uses it now; guarded by the host. */
  private static final class Entry {
    private final QuorateClient client;
    private int users;
    private long usedNanos;

    Entry(QuorateClient client) {
      this.client = client;
    }
  }

  /** A client that stays open until this is closed. */
  public final class Use implements AutoCloseable {
    private final Entry entry;

    private Use(Entry entry) {
      this.entry = entry;
    }

    public QuorateClient client() {
      return entry.client;
    }

    @Override
    public void close() {
      release(entry);
    }
  }

  /** Too many users are at work. */
  public static final class TooManyUsersException extends RuntimeException {
    TooManyUsersException() {
      super("more than " + CLIENTS_MAX + " users use this console: start another one");
    }
  }

  /**
   * Opens no connection yet.
   *
   * @param config of clients that have not logged in
   * @param nanoTime monotonic
   */
  public ClientHost(ClientConfig config, LongSupplier nanoTime) {
    this.config = config;
    this.nanoTime = nanoTime;
  }

  /**
   * Returns whether the cluster may take a client without a login for a user, by its certificate.
   */
  public boolean hasCertificate() {
    return config.transport().tls().flatMap(TlsConfig::identity).isPresent();
  }

  /** Returns the user's client. */
  public Use use(Optional<Login> login) {
    List<QuorateClient> idle;
    Entry entry;
    synchronized (this) {
      if (closed) {
        throw new IllegalStateException("the console is stopping");
      }
      long now = nanoTime.getAsLong();
      idle = takeIdle(now, login);
      Entry known = clients.get(login);
      if (known == null) {
        if (clients.size() >= CLIENTS_MAX) {
          throw new TooManyUsersException();
        }
        known = new Entry(open(login));
        clients.put(login, known);
      }
      known.users++;
      known.usedNanos = now;
      entry = known;
    }
    idle.forEach(QuorateClient::close);
    return new Use(entry);
  }

  private QuorateClient open(Optional<Login> login) {
    return QuorateClient.open(login
        .map(user -> config.withCredentials(Credentials.user(user.name(), user.password())))
        .orElse(config));
  }

  /**
   * Takes out the clients that were not used for long, and one more if there is no place for a new
   * one.
   */
  @GuardedBy("this")
  private List<QuorateClient> takeIdle(long now, Optional<Login> wanted) {
    List<Map.Entry<Optional<Login>, Entry>> unused = clients.entrySet().stream()
        .filter(each -> each.getValue().users == 0 && !each.getKey().equals(wanted))
        .sorted(Comparator.comparingLong(each -> each.getValue().usedNanos - now))
        .toList();
    List<QuorateClient> idle = new ArrayList<>();
    for (Map.Entry<Optional<Login>, Entry> each : unused) {
      boolean full = clients.size() >= CLIENTS_MAX && !clients.containsKey(wanted);
      if (full || now - each.getValue().usedNanos > IDLE_NANOS_MAX) {
        clients.remove(each.getKey());
        idle.add(each.getValue().client);
      }
    }
    return idle;
  }

  private synchronized void release(Entry entry) {
    entry.users--;
    entry.usedNanos = nanoTime.getAsLong();
  }

  /** Ends all clients; requests in progress fail. */
  @Override
  public void close() {
    List<Entry> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(clients.values());
      clients.clear();
    }
    all.forEach(entry -> entry.client.close());
  }
}

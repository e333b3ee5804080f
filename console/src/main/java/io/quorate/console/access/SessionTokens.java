package io.quorate.console.access;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The sessions of the users who have logged in, by the tokens that their browsers send. All end
 * with the process. Thread-safe.
 */
public final class SessionTokens {
  /** A further login ends the oldest session. */
  private static final int SESSIONS_MAX = 10_000;

  private static final int TOKEN_BYTES = 32;

  private final SecureRandom random = new SecureRandom();
  private final Duration lifetime;
  private final LongSupplier nanoTime;

  /** The oldest first. */
  @GuardedBy("this")
  private final Map<String, Issued> sessions = new LinkedHashMap<>();

  private record Issued(Login login, long nanos) {}

  /**
   * Begins without a session.
   *
   * @param lifetime how long a token is valid
   * @param nanoTime monotonic
   */
  public SessionTokens(Duration lifetime, LongSupplier nanoTime) {
    this.lifetime = lifetime;
    this.nanoTime = nanoTime;
  }

  public Duration lifetime() {
    return lifetime;
  }

  /** Returns a token for the login. */
  public synchronized String issue(Login login) {
    sessions.values().removeIf(this::hasExpired);
    if (sessions.size() == SESSIONS_MAX) {
      sessions.remove(sessions.keySet().iterator().next());
    }
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    sessions.put(token, new Issued(login, nanoTime.getAsLong()));
    return token;
  }

  /** Returns the login of a token; empty if the token was not issued here, or has ended. */
  public synchronized Optional<Login> read(String token) {
    return Optional.ofNullable(sessions.get(token))
        .filter(issued -> !hasExpired(issued))
        .map(Issued::login);
  }

  public synchronized void revoke(String token) {
    sessions.remove(token);
  }

  private boolean hasExpired(Issued issued) {
    return nanoTime.getAsLong() - issued.nanos() > lifetime.toNanos();
  }
}

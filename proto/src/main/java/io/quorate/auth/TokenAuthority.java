package io.quorate.auth;

import com.google.gson.JsonObject;
import io.quorate.api.Internal;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Issues and checks the tokens of one process. Thread-safe, never blocks.
 *
 * <p>Processes of the cluster authenticate with short-lived tokens. The first token for a server
 * expires by wall-clock time. If the server rejects it because the clocks differ, it returns a
 * signed statement with its random id and its running time. Later tokens contain this id and expire
 * by the server's running time. So no wall clock is involved, and a recorded token is useless after
 * five minutes and at any other server.
 *
 * <p>A user's token stays valid while it is in use at this process, like etcd's simple tokens at
 * each member.
 *
 * @hidden
 */
@Internal
public final class TokenAuthority {
  /**
   * The token of a process is created for each call or stream. It only has to be valid until it
   * arrives.
   */
  private static final long SYSTEM_TTL_SECONDS = 300;

  /**
   * Maximum number of users' tokens, and of servers, that are kept. The least recently used one is
   * removed first.
   */
  private static final int REMEMBERED_MAX = 65_536;

  private static final int ID_BYTES = 16;

  private static final String SYSTEM = "system";
  private static final String USER = "user";
  private static final String STATEMENT = "statement";

  private final ClusterKey key;
  private final LongSupplier wallSeconds;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private final String id;
  private final Map<String, Server> servers = bounded();
  private final Map<String, Long> usedNanos = bounded();
  /** Offset from this machine's clock to PD's, in seconds. */
  private volatile long clockOffsetSeconds;

  /** A server's id and running time, and the local time at which they were received. */
  private record Server(String id, long runningSeconds, long lastReceivedNanos) {}

  /**
   * The result of a check.
   *
   * @param caller the principal of the token; {@link Principal#UNPROVEN} if the token is invalid
   * @param statement what the server returns to make the caller's next token valid; empty if it
   *     would not help
   */
  public record Verdict(Principal caller, Optional<String> statement) {
    private static Verdict of(Principal caller) {
      return new Verdict(caller, Optional.empty());
    }
  }

  /**
   * Creates the authority of a process that starts now.
   *
   * @param wallSeconds seconds since 1970
   * @param nanoTime monotonic clock
   */
  TokenAuthority(ClusterKey key, LongSupplier wallSeconds, LongSupplier nanoTime) {
    this.key = key;
    this.wallSeconds = wallSeconds;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
    byte[] random = new byte[ID_BYTES];
    new SecureRandom().nextBytes(random);
    this.id = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  private static <V> Map<String, V> bounded() {
    return new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
        return size() > REMEMBERED_MAX;
      }
    };
  }

  // ------------------------------------------------------------------ as a client

  /**
   * Returns a new token that identifies this process as part of the cluster.
   *
   * @param server address of the server that receives the token
   */
  public String system(String server) {
    JsonObject claims = new JsonObject();
    claims.addProperty("kind", SYSTEM);
    claims.addProperty("username", "");
    claims.addProperty("revision", 0);
    claims.addProperty("exp", now() + SYSTEM_TTL_SECONDS);
    Server known;
    synchronized (servers) {
      known = servers.get(server);
    }
    if (known != null) {
      long since = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - known.lastReceivedNanos());
      claims.addProperty("server", known.id());
      claims.addProperty("until", known.runningSeconds() + since + SYSTEM_TTL_SECONDS);
    }
    return key.seal(claims);
  }

  /**
   * Records the statement of a server that rejected a token as expired.
   *
   * @return by how much this machine's clock is ahead of the server's; empty if the cluster key did
   *     not sign the statement
   */
  public Optional<Duration> learn(String server, String statement) {
    Optional<JsonObject> claims =
        key.open(statement).filter(found -> STATEMENT.equals(text(found, "kind")));
    claims.ifPresent(found -> {
      Server received =
          new Server(text(found, "server"), number(found, "running"), nanoTime.getAsLong());
      synchronized (servers) {
        servers.put(server, received);
      }
    });
    return claims.map(
        found -> Duration.ofSeconds(wallSeconds.getAsLong() - number(found, "clock")));
  }

  // ------------------------------------------------------------------ as a server

  /** Returns a new token for a user. */
  public String user(Principal user, Duration ttl) {
    JsonObject claims = new JsonObject();
    claims.addProperty("kind", USER);
    claims.addProperty("username", user.name());
    claims.addProperty("revision", user.since());
    claims.addProperty("exp", now() + ttl.toSeconds());
    claims.addProperty("ttl", ttl.toSeconds());
    if (user.namespace() != 0) {
      claims.addProperty("namespace", user.namespace());
    }
    return key.seal(claims, user.identity());
  }

  /** Returns the principal of a token that this server received. */
  public Verdict verify(String token) {
    long identity = ClusterKey.identityIn(token);
    Optional<JsonObject> opened = key.open(token, identity);
    if (opened.isEmpty()) {
      return Verdict.of(Principal.UNPROVEN);
    }
    JsonObject claims = opened.get();
    return switch (text(claims, "kind")) {
      case SYSTEM -> {
        boolean valid = id.equals(text(claims, "server"))
            ? number(claims, "until") >= runningSeconds()
            : isBeforeEnd(claims);
        yield valid
            ? Verdict.of(Principal.SYSTEM)
            : new Verdict(Principal.UNPROVEN, Optional.of(statement()));
      }
      case USER -> {
        Principal user = isUsable(token, claims)
            ? Principal.user(text(claims, "username"), number(claims, "revision"))
            : Principal.UNPROVEN;
        // An expired token keeps its namespace, so that its calls never reach `default`.
        yield Verdict.of(user.in((int) number(claims, "namespace"), identity));
      }
      default -> Verdict.of(Principal.UNPROVEN);
    };
  }

  private boolean isBeforeEnd(JsonObject claims) {
    return number(claims, "exp") + ClusterKey.SKEW_SECONDS >= now();
  }

  private long now() {
    return wallSeconds.getAsLong() + clockOffsetSeconds;
  }

  /**
   * Returns whether the token has not expired, or was last used here less than its time to live
   * ago.
   */
  private boolean isUsable(String token, JsonObject claims) {
    long now = nanoTime.getAsLong();
    long ttl = TimeUnit.SECONDS.toNanos(number(claims, "ttl"));
    String signature = token.substring(token.lastIndexOf('.') + 1);
    synchronized (usedNanos) {
      Long used = usedNanos.get(signature);
      boolean usable = (used != null && now - used <= ttl) || isBeforeEnd(claims);
      if (usable) {
        usedNanos.put(signature, now);
      } else {
        usedNanos.remove(signature);
      }
      return usable;
    }
  }

  private long runningSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - startNanos);
  }

  private String statement() {
    JsonObject claims = new JsonObject();
    claims.addProperty("kind", STATEMENT);
    // Expired by definition, so that a statement is never accepted as a token.
    claims.addProperty("exp", 0);
    claims.addProperty("server", id);
    claims.addProperty("running", runningSeconds());
    claims.addProperty("clock", wallSeconds.getAsLong());
    return key.seal(claims);
  }

  /**
   * Sets the offset to PD's clock. From now on tokens are issued and checked by PD's clock.
   *
   * @param offset added to this machine's clock to get PD's
   */
  public void correctClock(Duration offset) {
    clockOffsetSeconds = offset.toSeconds();
  }

  private static String text(JsonObject claims, String name) {
    return claims.has(name) ? claims.get(name).getAsString() : "";
  }

  private static long number(JsonObject claims, String name) {
    return claims.has(name) ? claims.get(name).getAsLong() : 0;
  }
}

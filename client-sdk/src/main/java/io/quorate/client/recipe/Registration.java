package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.KeyValue;
import io.quorate.client.PutResult;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a registration: the lease and the create revision of its key. Writes of the value
 * change neither. A successor under another lease changes the first.
 *
 * <p>A successor under the same lease must create the key again, so the instance is briefly not
 * listed. It can omit this if its predecessor is in this JVM and has never issued its
 * {@link #condition}: it then only notifies the predecessor. Thread-safe.
 */
final class Registration {
  /** The name is {@code service/instance}, which all views of a key have in common. */
  private record Identity(long lease, long granted, long created, Bytes name) {}

  /** The newest registration of each identity, until its key or its session has ended. */
  @GuardedBy("Registration.class")
  private static final Map<Identity, Registration> NEWEST = new HashMap<>();

  private final Identity identity;
  private final Bytes key;
  private final long token;
  private final CompletableFuture<Boolean> replaced = new CompletableFuture<>();
  private final CompletableFuture<Boolean> forgotten = new CompletableFuture<>();

  @GuardedBy("Registration.class")
  private boolean issued;

  @GuardedBy("Registration.class")
  private boolean over;

  private Registration(Identity identity, Bytes key, long token) {
    this.identity = identity;
    this.key = key;
    this.token = token;
  }

  static long createRevision(PutResult put) {
    return put.previous().map(KeyValue::createRevision).orElse(put.revision());
  }

  /**
   * Returns the registration that a put has begun, and ends its predecessor.
   *
   * @param put must have asked for the previous version
   * @return empty if the condition of a predecessor may still hold: the key must be created again
   */
  static Optional<Registration> of(Session session, Bytes key, Bytes name, PutResult put) {
    Identity identity =
        new Identity(session.id(), session.lease().revision(), createRevision(put), name);
    Registration begun = new Registration(identity, key, put.revision());
    @Nullable Registration ended;
    synchronized (Registration.class) {
      Registration other = NEWEST.get(identity);
      if (other == null
          ? put.previous().filter(kv -> kv.lease() == session.id()).isPresent()
          : other.issued) {
        return Optional.empty();
      }
      // Responses can arrive in any order.
      ended = other != null && other.token > begun.token ? begun : other;
      if (ended != null) {
        ended.over = true;
      }
      if (other == null || other.token < begun.token) {
        NEWEST.put(identity, begun);
      }
    }
    Session.Reliance reliance = session.relied(why -> begun.forget());
    Futures.ignore(begun.forgotten.thenRun(reliance::close));
    if (ended != null) {
      ended.forget();
      ended.replaced.complete(true);
    }
    return Optional.of(begun);
  }

  /** Completes when a successor in this JVM has taken the key under the same lease. */
  CompletableFuture<?> replaced() {
    return replaced.copy();
  }

  /** Returns a condition that holds until the key is deleted or a successor has taken it. */
  Compare condition() {
    synchronized (Registration.class) {
      if (over) {
        return Compare.version(key, Relation.LESS, 0);
      }
      issued = true;
    }
    return Compare.lease(key, Compare.Relation.EQUAL, identity.lease())
        .createdAt(identity.created());
  }

  /**
   * Called when the key is no longer this registration's.
   *
   * @param deleted otherwise another lease may have it, and a later put could give it back to this
   *     one. An issued condition would then hold again, so that put must find this registration
   */
  void end(boolean deleted) {
    synchronized (Registration.class) {
      over = true;
      if (issued && !deleted) {
        return;
      }
    }
    forget();
  }

  private void forget() {
    synchronized (Registration.class) {
      NEWEST.remove(identity, this);
    }
    forgotten.complete(true);
  }
}

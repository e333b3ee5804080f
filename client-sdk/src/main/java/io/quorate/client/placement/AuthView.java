package io.quorate.client.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.auth.AuthImage;
import io.quorate.auth.AuthLease;
import io.quorate.auth.PermissionChecker;
import io.quorate.concurrent.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of users and roles for permission checks in a process of the cluster. It is renewed before
 * {@link AuthLease#VALID} has passed, so that acknowledged changes apply here, too. Owned by the
 * process. Thread-safe. Futures complete on the placement client's loop.
 *
 * @hidden
 */
@Internal
public final class AuthView {
  /** What the view needs from PD. A simulation has its own. */
  public interface Source {
    OracleState newestKnown();

    CompletableFuture<OracleState> current();

    CompletableFuture<OracleState> currentWithNextMessage();

    CompletableFuture<AuthImage> rules();
  }

  private record Placement(OracleClient oracle, AuthClient auth) implements Source {
    @Override
    public OracleState newestKnown() {
      return oracle.newestKnown();
    }

    @Override
    public CompletableFuture<OracleState> current() {
      return oracle.current();
    }

    @Override
    public CompletableFuture<OracleState> currentWithNextMessage() {
      return oracle.currentWithNextMessage();
    }

    @Override
    public CompletableFuture<AuthImage> rules() {
      return auth.rules();
    }
  }

  private final Source source;
  private final LongSupplier nanoTime;
  private volatile @Nullable Held held;

  @GuardedBy("this")
  private @Nullable PendingFetch pendingFetch;

  /**
   * The current rules.
   *
   * @param requestedNanos time when the request was sent
   */
  private record Held(PermissionChecker permissionChecker, long requestedNanos) {}

  private record PendingFetch(long sinceNanos, CompletableFuture<PermissionChecker> response) {}

  /**
   * Creates an empty view.
   *
   * @param nanoTime monotonic clock
   */
  public AuthView(PlacementClient placement, LongSupplier nanoTime) {
    this(new Placement(placement.oracle(), placement.auth()), nanoTime);
  }

  /** Same, with another source of the rules. */
  public AuthView(Source source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
  }

  /** Returns the current rules if they are still valid; otherwise an empty value. */
  public Optional<PermissionChecker> valid() {
    Held now = held;
    if (now == null) {
      return Optional.empty();
    }
    long age = nanoTime.getAsLong() - now.requestedNanos();
    if (age > AuthLease.VALID.toNanos()) {
      return Optional.empty();
    }
    if (age > AuthLease.VALID.toNanos() / 2) {
      Futures.ignore(renew(source::currentWithNextMessage));
    }
    return Optional.of(now.permissionChecker());
  }

  /**
   * Returns the rules as of PD's last response to this process, however long ago that was; empty if
   * they have not been fetched.
   */
  public Optional<PermissionChecker> lastKnown() {
    OracleState known = source.newestKnown();
    if (known.term() != 0 && known.authRevision() == 0) {
      return Optional.of(new PermissionChecker(AuthImage.EMPTY));
    }
    return Optional.ofNullable(held)
        .map(Held::permissionChecker)
        .filter(rules -> rules.image().revision() >= known.authRevision());
  }

  /**
   * Returns rules that are valid for every request that arrived before this call. Fails if PD does
   * not respond.
   */
  public CompletableFuture<PermissionChecker> fresh() {
    return renew(source::current);
  }

  /** Ends the lifetime of rules up to this revision, since PD is known to have newer ones. */
  public synchronized void expire(long revision) {
    Held known = held;
    if (known == null || known.permissionChecker().image().revision() > revision) {
      return;
    }
    held =
        new Held(known.permissionChecker(), nanoTime.getAsLong() - AuthLease.ACK_AFTER.toNanos());
    if (pendingFetch != null && pendingFetch.response().isDone()) {
      pendingFetch = null;
    }
  }

  private synchronized CompletableFuture<PermissionChecker> renew(
      Supplier<CompletableFuture<OracleState>> current) {
    long now = nanoTime.getAsLong();
    PendingFetch running = pendingFetch;
    if (running != null && now - running.sinceNanos() < AuthLease.VALID.toNanos() / 2) {
      return running.response();
    }
    CompletableFuture<AuthImage> response = current.get().thenCompose(state -> {
      Held known = held;
      return known != null && known.permissionChecker().image().revision() >= state.authRevision()
          ? CompletableFuture.completedFuture(known.permissionChecker().image())
          : known == null && state.authRevision() == 0
              ? CompletableFuture.completedFuture(AuthImage.EMPTY)
              : source.rules();
    });
    CompletableFuture<PermissionChecker> kept = response.thenApply(image -> keep(image, now));

    pendingFetch = new PendingFetch(now, kept);
    return kept;
  }

  private synchronized PermissionChecker keep(AuthImage image, long requestedNanos) {
    Held known = held;
    if (known == null) {
      known = new Held(new PermissionChecker(image), requestedNanos);
    } else if (known.permissionChecker().image().revision() < image.revision()) {
      known = new Held(known.permissionChecker().followedBy(image), requestedNanos);
    } else if (known.permissionChecker().image().revision() == image.revision()
        && known.requestedNanos() < requestedNanos) {
      known = new Held(known.permissionChecker(), requestedNanos);
    }
    held = known;
    return known.permissionChecker();
  }
}

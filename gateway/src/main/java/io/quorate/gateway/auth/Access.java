package io.quorate.gateway.auth;

import com.google.protobuf.Message;
import io.quorate.auth.AuthError;
import io.quorate.auth.LeaseAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.auth.StreamRights;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeasePages;
import io.quorate.client.lease.ListedLease;
import io.quorate.client.placement.AuthView;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of a gateway's callers by the current users and roles. Owned by the
 * gateway. Thread-safe, never blocks.
 */
public final class Access {
  private static final Duration PLACEMENT_WAIT = Duration.ofSeconds(1);

  private final QuorateClient client;

  /** Null in {@code default}. */
  private final @Nullable Access cluster;

  /** Whether the client asks PD regularly, so that it knows soon when users are added. */
  private final boolean polled;

  /**
   * Null if the gateway has no cluster key. It then cannot authenticate callers, and the stores
   * restrict its requests.
   */
  private final @Nullable AuthView view;

  /**
   * Creates the checks of one namespace.
   *
   * @param cluster those of {@code default}; null in that namespace
   */
  public Access(QuorateClient client, boolean keyed, @Nullable Access cluster) {
    this.cluster = cluster;
    this.polled = cluster == null;
    this.client = client;
    this.view = keyed ? new AuthView(client.placement(), System::nanoTime) : null;
  }

  /** Returns whether callers are not authenticated. */
  public boolean isOpen() {
    return view == null;
  }

  private CompletableFuture<PermissionChecker> withPermissions(AuthView rules) {
    return rules.valid().map(CompletableFuture::completedFuture).orElseGet(rules::fresh);
  }

  /** Fetches the users and roles if they have changed, so that they are known when PD is lost. */
  public void followChanges() {
    AuthView rules = view;
    if (rules != null && rules.lastKnown().isEmpty()) {
      Futures.ignore(rules.fresh());
    }
  }

  /**
   * The status and the member list do not wait for a silent PD, but use the last known users. A
   * serializable range does the same only if there have never been any: it returns data.
   */
  private CompletableFuture<PermissionChecker> withPermissions(AuthView rules, Message request) {
    CompletableFuture<PermissionChecker> current = withPermissions(rules);
    boolean ofMembers = request instanceof StatusRequest
        || (request instanceof MemberListRequest list && !list.getLinearizable());
    boolean local = ofMembers || (request instanceof RangeRequest range && range.getSerializable());
    if (current.isDone() || !polled || !local) {
      return current;
    }
    return rules
        .lastKnown()
        .filter(known -> ofMembers || known.image().revision() == 0)
        .map(known -> current
            .exceptionally(failure -> known)
            .completeOnTimeout(known, PLACEMENT_WAIT.toMillis(), TimeUnit.MILLISECONDS))
        .orElse(current);
  }

  /**
   * Applies a rule. The result is available immediately while the cached users and roles are valid.
   */
  CompletableFuture<Optional<AuthError>> refusal(
      Function<PermissionChecker, Optional<AuthError>> rule) {
    AuthView rules = view;
    return rules == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : withPermissions(rules).thenApply(rule);
  }

  /**
   * Returns the check for the watches of the current call. It returns the error if the caller may
   * not watch the keys.
   */
  public Function<KeyRange, CompletableFuture<Optional<AuthError>>> ofWatches() {
    StreamRights rights = AccessGate.currentRights();
    return keys -> refusal(permissions -> {
      rights.areKeptBy(permissions);
      return permissions.refusalToRead(rights.caller(), keys);
    });
  }

  /**
   * Returns whether a stream may send what it has read so far. Only for a gateway that
   * authenticates callers.
   */
  CompletableFuture<Boolean> areKept(StreamRights rights) {
    CompletableFuture<Boolean> kept =
        withPermissions(Objects.requireNonNull(view)).thenApply(rights::areKeptBy);
    // The port of a namespace admits such a caller only while `default` has no authentication.
    return cluster == null || rights.caller().namespace() != NamespaceKeys.DEFAULT
        ? kept
        : kept.thenCombine(
            cluster.refusal(users -> users.refusal(rights.caller())),
            (own, refusal) -> own && refusal.isEmpty());
  }

  /** Same, for the response to a request. */
  CompletableFuture<Boolean> areKept(StreamRights rights, Message request) {
    AuthView rules = Objects.requireNonNull(view);
    boolean withoutPd = polled
        && request instanceof RangeRequest range
        && range.getSerializable()
        && rules.lastKnown().filter(known -> known.image().revision() == 0).isPresent();
    return withoutPd ? CompletableFuture.completedFuture(true) : areKept(rights);
  }

  /** Ends the use of rules up to this revision. */
  void expire(long revision) {
    Objects.requireNonNull(view).expire(revision);
  }

  /**
   * Returns the error if the caller may not send the request; otherwise an empty value.
   *
   * @param permitted receives the revision of the rules, if they permit the request
   */
  CompletableFuture<Optional<AuthError>> refusal(
      StreamRights rights, Message request, LongConsumer permitted) {
    Principal principal = rights.caller();
    AuthView rules = view;
    if (rules == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return withPermissions(rules, request).thenCompose(permissions -> {
      rights.areKeptBy(permissions);
      Optional<AuthError> refusal = new EtcdRules(permissions, principal).refusal(request);
      CompletableFuture<Optional<AuthError>> checked =
          refusal.isPresent() || permissions.refusalToAdminister(principal).isEmpty()
              ? CompletableFuture.completedFuture(refusal)
              : refusalByState(permissions, principal, request);
      return checked.thenApply(found -> {
        if (found.isEmpty()) {
          permitted.accept(permissions.image().revision());
        }
        return found;
      });
    });
  }

  /** Applies the rules for users other than root that depend on the state of the cluster. */
  private CompletableFuture<Optional<AuthError>> refusalByState(
      PermissionChecker permissions, Principal principal, Message request) {
    LeaseClient leases = client.leases();
    LeaseAccess.KeyFinder keys = LeasePages.keyFinder(leases);
    if (request instanceof CompactionRequest) {
      return client
          .placement()
          .history()
          .show()
          .thenApply(history -> history.getUsersMayCompact()
              ? Optional.empty()
              : Optional.of(AuthError.PERMISSION_DENIED));
    } else if (request instanceof LeaseLeasesRequest) {
      return refusalToList(
          LeasePages.ofAll(leases), LeaseAccess.toRead(permissions, principal, keys));
    } else if (request instanceof LeaseTimeToLiveRequest requested && requested.getKeys()) {
      return LeaseAccess.toRead(permissions, principal, keys).refusal(List.of(requested.getID()));
    }
    List<Long> changed = EtcdRules.changedLeases(request);
    return changed.isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : LeaseAccess.toWrite(permissions, principal, keys).refusal(changed);
  }

  /** Checks the leases page by page, up to the first that the caller may not see. */
  private static CompletableFuture<Optional<AuthError>> refusalToList(
      LeasePages<ListedLease> pages, LeaseAccess access) {
    if (!pages.hasNext()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return pages
        .next()
        .thenCompose(page -> access.refusal(page.stream().map(ListedLease::id).toList()))
        .thenCompose(refusal -> refusal.isPresent()
            ? CompletableFuture.completedFuture(refusal)
            : refusalToList(pages, access));
  }
}

package io.quorate.gateway.auth;

import com.google.protobuf.Message;
import io.quorate.auth.AuthError;
import io.quorate.auth.LeaseAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.placement.AuthView;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of a gateway's callers by the current users and roles. Owned by the gateway. Thread-safe,
 * never blocks.
 */
public final class Access {
  private final QuorateClient client;
  /**
   * Null if the gateway has no cluster key. It then cannot authenticate callers, and the stores restrict its requests.
   */
  private final @Nullable AuthView view;

  public Access(QuorateClient client, boolean keyed) {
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

  /** Applies a rule. The result is available immediately while the cached users and roles are valid. */
  CompletableFuture<Optional<AuthError>> refusal(
      Function<PermissionChecker, Optional<AuthError>> rule) {
    AuthView rules = view;
    return rules == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : withPermissions(rules).thenApply(rule);
  }

  /** Returns the error if the caller may not watch the keys; otherwise an empty value. */
  public CompletableFuture<Optional<AuthError>> refusalToWatch(Principal principal, KeyRange keys) {
    return refusal(permissionChecker -> permissionChecker.refusalToRead(principal, keys));
  }

  /** Returns the error if the caller may not send the request; otherwise an empty value. */
  CompletableFuture<Optional<AuthError>> refusal(Principal principal, Message request) {
    AuthView rules = view;
    if (rules == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return withPermissions(rules).thenCompose(permissions -> {
      Optional<AuthError> refusal = new EtcdRules(permissions, principal).refusal(request);
      return refusal.isPresent() || permissions.refusalToAdminister(principal).isEmpty()
          ? CompletableFuture.completedFuture(refusal)
          : refusalByState(permissions, principal, request);
    });
  }

  /** Applies the rules for users other than root that depend on the state of the cluster. */
  private CompletableFuture<Optional<AuthError>> refusalByState(
      PermissionChecker permissions, Principal principal, Message request) {
    LeaseClient leases = client.leases();
    if (request instanceof CompactionRequest) {
      return client
          .placement()
          .history()
          .show()
          .thenApply(history -> history.getUsersMayCompact()
              ? Optional.empty()
              : Optional.of(AuthError.PERMISSION_DENIED));
    } else if (request instanceof LeaseLeasesRequest) {
      return leases
          .list()
          .thenCompose(LeaseAccess.toRead(permissions, principal, leases::keysWithin)::refusal);
    } else if (request instanceof LeaseTimeToLiveRequest requested && requested.getKeys()) {
      return LeaseAccess.toRead(permissions, principal, leases::keysWithin)
          .refusal(List.of(requested.getID()));
    }
    List<Long> changed = EtcdRules.changedLeases(request);
    return changed.isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : LeaseAccess.toWrite(permissions, principal, leases::keysWithin).refusal(changed);
  }
}

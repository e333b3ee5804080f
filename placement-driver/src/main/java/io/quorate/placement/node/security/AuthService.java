package io.quorate.placement.node.security;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthChange;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.AuthLease;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.auth.ProvisionalKey;
import io.quorate.auth.Role;
import io.quorate.auth.User;
import io.quorate.concurrent.Futures;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ChangeAuth;
import io.quorate.placement.cluster.ChangeCopy;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.AuthUser;
import io.quorate.proto.Envelope;
import io.quorate.proto.LogInRequest;
import io.quorate.proto.LogInResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ShowRulesRequest;
import io.quorate.proto.ShowRulesResponse;
import io.quorate.proto.etcd.auth.Permission;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Serves requests for users, roles and tokens on PD's leader. Runs on the threads of gRPC, the Raft
 * log and the {@link PasswordHost}; never blocks.
 */
public final class AuthService extends AuthPlacementGrpc.AuthPlacementImplBase {
  private static final String NEEDS_KEY =
      "quorate: start every placement driver and store with --cluster-key FILE before authentication is enabled";
  private static final Permission EVERYTHING = Permission.newBuilder()
      .setPermType(Permission.Type.READWRITE)
      .setRangeEnd(ByteString.copyFrom(new byte[1]))
      .build();

  private final PlacementGroup group;
  private final @Nullable ClusterKey key;
  private final PasswordHost passwords;
  private final LoginHost logins;
  private final AuthBudget budget = AuthBudget.ofHeap();

  /** @param key if absent, authentication cannot be enabled */
  public AuthService(PlacementGroup group, Optional<ClusterKey> key, PasswordHost passwords) {
    this.group = group;
    this.key = key.orElse(null);
    this.passwords = passwords;
    this.logins = new LoginHost(
        this.key, this::confirmKey, passwords, () -> group.settings().current().tokenTtl());
  }

  /**
   * Returns whether all processes have the key. A provisional one is confirmed if its server is the
   * whole cluster, with one write to disk.
   */
  private boolean confirmKey() {
    if (key == null || !ProvisionalKey.isUnconfirmed(key)) {
      return key != null;
    }
    if (group.addresses().size() > 1 || group.image().stores().size() > 1) {
      return false;
    }
    try {
      ProvisionalKey.confirm(key);
      return true;
    } catch (IOException e) {
      LoggerFactory.getLogger(AuthService.class).error("storing the cluster key failed", e);
      return false;
    }
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  /**
   * Passes on the state of the call's namespace from a leader that was confirmed after the request
   * arrived.
   */
  private void confirmed(
      Envelope envelope, Consumer<PlacementError> refuse, Consumer<ClusterImage> found) {
    int namespace = Selection.current().namespace();
    Envelopes.refusal(envelope, group.image())
        .ifPresentOrElse(
            refuse,
            () -> group.newest(0, refuse, revision -> found.accept(group.image().in(namespace))));
  }

  @Override
  public void showRules(ShowRulesRequest request, StreamObserver<ShowRulesResponse> out) {
    confirmed(
        request.getEnvelope(),
        error -> respond(out, ShowRulesResponse.newBuilder().setError(error).build()),
        image -> respond(
            out,
            ShowRulesResponse.newBuilder()
                .setRules(image.auth().message(/* hashes= */ false))
                .build()));
  }

  // ------------------------------------------------------------------ login

  @Override
  public void logIn(LogInRequest request, StreamObserver<LogInResponse> out) {
    LoginHost.Login login = LoginHost.Login.of(request);
    confirmed(
        request.getEnvelope(),
        error -> respond(out, LogInResponse.newBuilder().setError(error).build()),
        own -> {
          Futures.ignore(
              logins.logIn(login, group.image()).thenAccept(response -> respond(out, response)));
        });
  }

  // ------------------------------------------------------------------ administration

  @Override
  public void administer(AdministerRequest request, StreamObserver<AdministerResponse> out) {
    Selection selection = Selection.current();
    Principal principal = principal(selection, request);
    if (request.hasCopy() && selection.caller().namespace() != NamespaceKeys.DEFAULT) {
      // Only an operator restores a namespace.
      respond(out, refused(AuthError.PERMISSION_DENIED.text()));
      return;
    }
    Context call = Context.current();
    confirmed(
        request.getEnvelope(),
        error -> respond(out, AdministerResponse.newBuilder().setError(error).build()),
        image -> administer(selection.namespace(), image.auth(), principal, request, call, out));
  }

  /** Returns the caller, or the user for whom a gateway sends the request. */
  private static Principal principal(Selection selection, AdministerRequest request) {
    // A gateway exports for a snapshot, whose caller it has checked itself.
    if (selection.caller().isSystem() && !request.hasExportRules()) {
      return request.getAsUser().isEmpty()
          ? Principal.ANONYMOUS
          : Principal.certified(request.getAsUser()).in(selection.namespace());
    }
    return selection.isByOperator() ? Principal.SYSTEM : selection.caller();
  }

  private void administer(
      int namespace,
      AuthImage image,
      Principal principal,
      AdministerRequest request,
      Context call,
      StreamObserver<AdministerResponse> out) {
    Optional<AuthError> refusal = refusal(image, principal, request);
    if (AuthChange.isChange(request) && image.hasApplied(request.getNonce())) {
      // The first attempt may have ended the caller's right, as 'auth enable' does.
      acknowledgeLater(response(image, request), out);
    } else if (refusal.isPresent()) {
      respond(out, refused(refusal.get().text()));
    } else if (!AuthChange.isChange(request)) {
      respond(out, response(image, request));
    } else if (request.hasEnable() && !confirmKey()) {
      respond(out, refused(NEEDS_KEY));
    } else {
      Futures.onComplete(withHash(namespace, request, call), (change, failure) -> {
        if (failure != null) {
          respond(out, refused(AuthError.TOO_MANY_REQUESTS.text()));
        } else if (change.isEmpty()) {
          respond(out, refused(PasswordHost.TOO_LONG));
        } else {
          change(namespace, image, change.get(), out);
        }
      });
    }
  }

  private static Optional<AuthError> refusal(
      AuthImage image, Principal principal, AdministerRequest request) {
    PermissionChecker permissionChecker = new PermissionChecker(image);
    return switch (request.getCallCase()) {
      case STATUS -> Optional.empty();
      case USER_GET ->
        request.getUserGet().getName().equals(principal.name())
            ? permissionChecker.refusal(principal)
            : permissionChecker.refusalToAdminister(principal);
      case ROLE_GET -> {
        User user = image.users().get(principal.name());
        yield user != null && user.roles().contains(request.getRoleGet().getRole())
            ? permissionChecker.refusal(principal)
            : permissionChecker.refusalToAdminister(principal);
      }
      default -> permissionChecker.refusalToAdminister(principal);
    };
  }

  private static AdministerResponse refused(String reason) {
    return AdministerResponse.newBuilder().setRefusal(reason).build();
  }

  private AdministerResponse response(AuthImage image, AdministerRequest request) {
    AdministerResponse.Builder response = AdministerResponse.newBuilder()
        .setEnabled(image.enabled())
        .setAuthRevision(image.revision());
    switch (request.getCallCase()) {
      case USER_GET -> {
        User user = image.users().get(request.getUserGet().getName());
        if (user == null) {
          return refused(AuthError.USER_NOT_FOUND.text());
        }
        response.addAllNames(user.roles());
      }
      case USER_LIST -> response.addAllNames(image.users().keySet());
      case ROLE_GET -> {
        Role role = image.roles().get(request.getRoleGet().getRole());
        if (role == null) {
          return refused(AuthError.ROLE_NOT_FOUND.text());
        }
        if (role.name().equals(User.ROOT)) {
          response.addPermissions(EVERYTHING);
        } else {
          response.addAllPermissions(role.permissions());
        }
      }
      case ROLE_LIST -> response.addAllNames(image.roles().keySet());
      case EXPORT_RULES ->
        response.setRules(image.message(/* hashes= */ true)).setHasClusterKey(key != null);
      default -> {
        // The common fields are the whole response to a status request.
      }
    }
    return response.build();
  }

  /**
   * Returns the change for the log: passwords are hashed, and fields of the transport are removed.
   * The result is empty if a password is too long.
   */
  private CompletableFuture<Optional<AdministerRequest>> withHash(
      int namespace, AdministerRequest request, Context call) {
    AdministerRequest.Builder change = request.toBuilder().clearEnvelope().clearAsUser();
    if (request.hasImportUser()) {
      AuthUser user = request.getImportUser();
      change
          .getUserAddBuilder()
          .setName(user.getName())
          .setHashedPassword(user.getPasswordHash())
          .getOptionsBuilder()
          .setNoPassword(user.getNoPassword());
    }
    if (request.hasUserAdd()) {
      String password = request.getUserAdd().getPassword();
      change.getUserAddBuilder().clearPassword().clearHashedPassword();
      return hashed(
          namespace,
          call,
          request.getUserAdd().getOptions().getNoPassword()
              ? Optional.empty()
              : Optional.of(password),
          hash -> change.getUserAddBuilder().setHashedPassword(hash),
          change);
    }
    if (request.hasChangePassword()) {
      String password = request.getChangePassword().getPassword();
      change.getChangePasswordBuilder().clearPassword().clearHashedPassword();
      // As in etcd, a change to the empty password leaves no hash, so that no login succeeds.
      return hashed(
          namespace,
          call,
          password.isEmpty() ? Optional.empty() : Optional.of(password),
          hash -> change.getChangePasswordBuilder().setHashedPassword(hash),
          change);
    }
    return CompletableFuture.completedFuture(Optional.of(change.build()));
  }

  private CompletableFuture<Optional<AdministerRequest>> hashed(
      int namespace,
      Context call,
      Optional<String> password,
      Consumer<String> set,
      AdministerRequest.Builder change) {
    if (password.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(change.build()));
    }
    if (PasswordHost.isTooLong(password.get())) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return passwords
        .hash(namespace, password.get(), change.getNonce(), () -> !call.isCancelled())
        .thenApply(hash -> {
          set.accept(hash);
          return Optional.of(change.build());
        });
  }

  private void change(
      int namespace,
      AuthImage before,
      AdministerRequest change,
      StreamObserver<AdministerResponse> out) {
    ClusterImage cluster = group.image();
    Optional<String> refusal = NamespaceAuthRule.refusal(cluster, namespace, change)
        .or(() -> budget.refusal(cluster, namespace, change));
    if (refusal.isPresent()) {
      respond(out, refused(refusal.get()));
      return;
    }
    Consumer<PlacementError> refuse = error -> respond(
        out,
        error.getCode() == PlacementError.Code.INVALID
            ? refused(error.getMessage())
            : AdministerResponse.newBuilder().setError(error).build());
    Consumer<ProposalResult> applied = proposalResult -> {
      AuthImage now = group.image().in(namespace).auth();
      AdministerResponse done = AdministerResponse.newBuilder()
          .setEnabled(now.enabled())
          .setAuthRevision(now.revision())
          .build();
      if (before.enabled() || now.enabled() || namespace != NamespaceKeys.DEFAULT) {
        acknowledgeLater(done, out);
      } else {
        respond(out, done);
      }
    };
    if (change.hasCopy()) {
      group.propose(
          new ChangeCopy(
              namespace, change.getCopy(), change.toBuilder().clearCopy().build()),
          refuse,
          applied);
    } else {
      group.proposeIn(namespace, new ChangeAuth(change), refuse, applied);
    }
  }

  /** Responds after all processes have stopped using the previous users and roles. */
  private void acknowledgeLater(AdministerResponse done, StreamObserver<AdministerResponse> out) {
    passwords.timer().after(AuthLease.ACK_AFTER, () -> respond(out, done));
  }
}

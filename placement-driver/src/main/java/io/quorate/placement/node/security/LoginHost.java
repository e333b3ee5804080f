package io.quorate.placement.node.security;

import io.grpc.Context;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.PasswordHashes;
import io.quorate.auth.Principal;
import io.quorate.auth.User;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.LogInRequest;
import io.quorate.proto.LogInResponse;
import io.quorate.proto.NamespaceInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the passwords of logins, and issues tokens. Runs on the threads of gRPC and the
 * {@link PasswordHost}; never blocks.
 */
final class LoginHost {
  private static final int ORIGIN_CHARS_MAX = 100;

  private final @Nullable ClusterKey key;
  private final BooleanSupplier confirmKey;
  private final PasswordHost passwords;
  private final Supplier<Duration> tokenTtl;

  /**
   * A login with what its call says of it.
   *
   * @param selected the namespace of the call
   * @param byGateway whether a process of the cluster sends it for a client
   * @param client address of that client, or of the caller
   * @param call is cancelled when the caller has left
   */
  record Login(LogInRequest request, int selected, boolean byGateway, String client, Context call) {
    /** Describes the call that the current thread serves. */
    static Login of(LogInRequest request) {
      Selection selection = Selection.current();
      boolean byGateway = selection.caller().isSystem();
      String origin = request.getOrigin();
      return new Login(
          request,
          selection.namespace(),
          byGateway,
          byGateway
              ? origin.substring(0, Math.min(origin.length(), ORIGIN_CHARS_MAX))
              : PlacementAuthInterceptor.callerAddress(),
          Context.current());
    }
  }

  /** @param confirmKey returns whether all processes have the key */
  LoginHost(
      @Nullable ClusterKey key,
      BooleanSupplier confirmKey,
      PasswordHost passwords,
      Supplier<Duration> tokenTtl) {
    this.key = key;
    this.confirmKey = confirmKey;
    this.passwords = passwords;
    this.tokenTtl = tokenTtl;
  }

  /** @param cluster as of a leader that was confirmed after the login arrived */
  CompletableFuture<LogInResponse> logIn(Login login, ClusterImage cluster) {
    NamespaceTable table = cluster.namespaces().table();
    AuthImage users = cluster.in(login.selected()).auth();
    String name = login.request().getName();
    if (Selection.isQualified(name, table, users)) {
      // Never "not enabled": the client would continue without a token, in `default`.
      return table
          .ofUser(name)
          .filter(
              info -> login.selected() == NamespaceKeys.DEFAULT || login.selected() == info.getId())
          .map(info -> check(login, info, cluster, Selection.userOf(name)))
          .orElseGet(() -> refused(AuthError.AUTH_FAILED.text()));
    }
    if (!(users.enabled() || cluster.auth().enabled()) || key == null) {
      return refused(AuthError.NOT_ENABLED.text());
    }
    return table
        .find(login.selected())
        .map(info -> check(login, info, cluster, name))
        .orElseGet(() -> refused(AuthError.AUTH_FAILED.text()));
  }

  private CompletableFuture<LogInResponse> check(
      Login login, NamespaceInfo namespace, ClusterImage cluster, String name) {
    ClusterKey signing = key;
    if (signing == null || !confirmKey.getAsBoolean()) {
      return refused(
          "quorate: a login to a namespace needs --cluster-key FILE at every placement driver and store");
    }
    AuthImage users = cluster.in(namespace.getId()).auth();
    User user = users.users().get(name);
    if (user == null || user.noPassword() || user.passwordHash().isEmpty()) {
      return refused(AuthError.AUTH_FAILED.text());
    }
    Optional<String> refusal = refusal(namespace, user);
    if (refusal.isPresent()) {
      return refused(refusal.get());
    }
    // The revision at which the password was looked up: a later change of the password invalidates
    // the token.
    Principal principal =
        Principal.user(name, users.revision()).in(namespace.getId(), namespace.getIdentity());
    Duration ttl = tokenTtl.get();
    return passwords
        .matches(
            namespace.getId(),
            login.client(),
            login.request().getPassword(),
            user.passwordHash(),
            () -> !login.call().isCancelled())
        .handle((right, failure) -> failure == null && right
            ? LogInResponse.newBuilder()
                .setToken(signing.tokens().user(principal, ttl))
                .setTtlSeconds((int) ttl.toSeconds())
                .build()
            : response(
                (failure == null ? AuthError.AUTH_FAILED : AuthError.TOO_MANY_REQUESTS).text()));
  }

  private static Optional<String> refusal(NamespaceInfo namespace, User user) {
    if (namespace.getId() == NamespaceKeys.DEFAULT) {
      return Optional.empty();
    }
    return PasswordHashes.isTooCostly(user.passwordHash())
        ? Optional.of("quorate: the password was hashed with a bcrypt cost above "
            + PasswordHashes.TENANT_COST_MAX + ": have root or the operator set it again")
        : Optional.empty();
  }

  private static CompletableFuture<LogInResponse> refused(String reason) {
    return CompletableFuture.completedFuture(response(reason));
  }

  private static LogInResponse response(String refusal) {
    return LogInResponse.newBuilder().setRefusal(refusal).build();
  }
}

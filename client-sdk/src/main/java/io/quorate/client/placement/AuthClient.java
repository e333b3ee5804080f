package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.ExportRules;
import io.quorate.proto.LogInRequest;
import io.quorate.proto.LogInResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ShowRulesRequest;
import io.quorate.proto.ShowRulesResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Manages users and roles at PD. Thread-safe. Errors have etcd's messages. */
@Api
public final class AuthClient {
  private final AdminClient.LeaderCaller leaderCaller;
  private final SecureRandom random = new SecureRandom();

  AuthClient(AdminClient.LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /**
   * Authentication token of a user.
   *
   * @param ttl validity of the token
   */
  public record Token(String text, Duration ttl) {}

  /**
   * Returns a token. Fails with code {@code INVALID} and etcd's message if the password is wrong or
   * authentication is not enabled.
   */
  public CompletableFuture<Token> logIn(String name, String password) {
    return logIn(name, password, "");
  }

  /**
   * Same, for a client of a gateway.
   *
   * @param origin address of that client
   */
  public CompletableFuture<Token> logIn(String name, String password, String origin) {
    return leaderCaller
        .request(
            AuthPlacementGrpc.getLogInMethod(),
            envelope -> LogInRequest.newBuilder()
                .setEnvelope(envelope)
                .setName(name)
                .setPassword(password)
                .setOrigin(origin)
                .build(),
            LogInResponse::getError)
        .thenApply(response -> {
          if (!response.getRefusal().isEmpty()) {
            throw new PlacementException(PlacementError.Code.INVALID, response.getRefusal());
          }
          return new Token(response.getToken(), Duration.ofSeconds(response.getTtlSeconds()));
        });
  }

  /**
   * Executes a call of etcd's Auth service. Fails with code {@code INVALID} and etcd's message if
   * it is refused. A nonce identifies retries.
   *
   * @param call contains one call
   */
  public CompletableFuture<AdministerResponse> administer(AdministerRequest call) {
    long nonce = random.nextLong() | 1;
    return leaderCaller
        .request(
            AuthPlacementGrpc.getAdministerMethod(),
            envelope -> call.toBuilder().setEnvelope(envelope).setNonce(nonce).build(),
            AdministerResponse::getError)
        .thenApply(response -> {
          if (!response.getRefusal().isEmpty()) {
            throw new PlacementException(PlacementError.Code.INVALID, response.getRefusal());
          }
          return response;
        });
  }

  /** Returns all users and roles without the passwords. Only for processes of the cluster. */
  public CompletableFuture<AuthImage> rules() {
    return leaderCaller
        .request(
            AuthPlacementGrpc.getShowRulesMethod(),
            envelope -> ShowRulesRequest.newBuilder().setEnvelope(envelope).build(),
            ShowRulesResponse::getError)
        .thenApply(response -> AuthImage.of(response.getRules()));
  }

  /** Returns all users and roles with the password hashes, for a backup. Needs the role root. */
  public CompletableFuture<AuthImage> export() {
    AdministerRequest export = AdministerRequest.newBuilder()
        .setExportRules(ExportRules.getDefaultInstance())
        .build();
    return administer(export)
        .thenApply(response -> AuthImage.of(response.getRules().toBuilder()
            .setRevision(response.getAuthRevision())
            .setEnabled(response.getEnabled())
            .build()));
  }
}

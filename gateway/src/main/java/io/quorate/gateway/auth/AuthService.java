package io.quorate.gateway.auth;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthError;
import io.quorate.auth.Callers;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.AuthClient;
import io.quorate.client.placement.OracleState;
import io.quorate.client.placement.PlacementException;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.call.UnaryResponder;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthDisableResponse;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthEnableResponse;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleAddResponse;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleDeleteResponse;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGetResponse;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionResponse;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleListResponse;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionResponse;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthStatusResponse;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserAddResponse;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordResponse;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserDeleteResponse;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGetResponse;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleResponse;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserListResponse;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleResponse;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.etcd.ResponseHeader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * etcd's Auth service. It authenticates the caller and forwards the request to PD, which stores
 * users and roles and checks permissions. Owned by a gateway. Calls arrive on I/O threads and never
 * block.
 */
public final class AuthService extends AuthGrpc.AuthImplBase {
  /** Time after which a login that waits behind others is not repeated. */
  private static final Duration LOGIN_WAIT_MAX = Duration.ofMinutes(2);

  private final QuorateClient client;
  private final AuthClient auth;
  private final ResponseHeaders headers;
  private final Access access;

  public AuthService(QuorateClient client, ResponseHeaders headers, Access access) {
    this.client = client;
    this.auth = client.placement().auth();
    this.headers = headers;
    this.access = access;
  }

  /**
   * Refuses callers whose user has changed or no longer exists. PD receives the name of all others.
   */
  private <A> void administer(
      StreamObserver<A> to,
      Consumer<AdministerRequest.Builder> call,
      BiFunction<ResponseHeader, AdministerResponse, A> written) {
    Principal principal = Callers.current();
    UnaryResponder.send(
        to,
        () -> known(principal).thenCompose(done -> {
          AdministerRequest.Builder request =
              AdministerRequest.newBuilder().setAsUser(principal.name());
          call.accept(request);
          return auth.administer(request.build())
              .thenCombine(
                  client.placement().oracle().current(),
                  (response, now) -> written.apply(headers.at(now.revision()), response));
        }));
  }

  private CompletableFuture<Void> known(Principal principal) {
    // PD checks a call without a name only if the namespace itself has authentication.
    CompletableFuture<Optional<AuthError>> refusal = principal.equals(Principal.ANONYMOUS)
        ? CompletableFuture.completedFuture(Optional.empty())
        : access.refusal(
            (PermissionChecker permissionChecker) -> permissionChecker.refusal(principal));
    return refusal.thenAccept(found -> found.ifPresent(error -> {
      throw error.status().asRuntimeException();
    }));
  }

  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> responseObserver) {
    long untilNanos = System.nanoTime() + LOGIN_WAIT_MAX.toNanos();
    UnaryResponder.send(
        responseObserver,
        () -> logIn(request, ClientConnection.address(), Context.current(), untilNanos));
  }

  /**
   * A burst of logins can take longer than the timeout of a request to PD. So the login is repeated
   * while its caller waits and PD serves other requests. It keeps its place in PD's queue.
   */
  private CompletableFuture<AuthenticateResponse> logIn(
      AuthenticateRequest request, String origin, Context call, long untilNanos) {
    CompletableFuture<OracleState> state = client.placement().oracle().current();
    return auth.logIn(request.getName(), request.getPassword(), origin)
        .thenCombine(
            state,
            (token, now) -> AuthenticateResponse.newBuilder()
                .setHeader(headers.at(now.revision()))
                .setToken(usable(request.getName(), token))
                .build())
        .exceptionallyCompose(failure -> {
          boolean queued = Futures.cause(failure) instanceof PlacementException late
              && late.code() == PlacementError.Code.UNAVAILABLE
              && late.isOutcomeUnknown()
              && !state.isCompletedExceptionally();
          return queued && !call.isCancelled() && untilNanos - System.nanoTime() > 0
              ? logIn(request, origin, call, untilNanos)
              : CompletableFuture.failedFuture(failure);
        });
  }

  /**
   * Without the cluster key this gateway ignores tokens, and would serve the user of a namespace in
   * {@code default}.
   */
  private String usable(String user, AuthClient.Token token) {
    if (access.isOpen() && user.contains("/")) {
      throw Status.FAILED_PRECONDITION
          .withDescription("quorate: start this gateway with --cluster-key")
          .asRuntimeException();
    }
    return token.text();
  }

  @Override
  public void authStatus(
      AuthStatusRequest request, StreamObserver<AuthStatusResponse> responseObserver) {
    UnaryResponder.send(
        responseObserver,
        () -> auth.administer(AdministerRequest.newBuilder().setStatus(request).build())
            .thenCombine(
                client.placement().oracle().current(),
                (response, now) -> AuthStatusResponse.newBuilder()
                    .setHeader(headers.at(now.revision()))
                    .setEnabled(response.getEnabled())
                    .setAuthRevision(response.getAuthRevision())
                    .build()));
  }

  @Override
  public void authEnable(
      AuthEnableRequest request, StreamObserver<AuthEnableResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setEnable(request),
        (header, response) -> AuthEnableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void authDisable(
      AuthDisableRequest request, StreamObserver<AuthDisableResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setDisable(request),
        (header, response) -> AuthDisableResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userAdd(
      AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setUserAdd(request),
        (header, response) -> AuthUserAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userGet(
      AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setUserGet(request),
        (header, response) -> AuthUserGetResponse.newBuilder()
            .setHeader(header)
            .addAllRoles(response.getNamesList())
            .build());
  }

  @Override
  public void userList(
      AuthUserListRequest request, StreamObserver<AuthUserListResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setUserList(request),
        (header, response) -> AuthUserListResponse.newBuilder()
            .setHeader(header)
            .addAllUsers(response.getNamesList())
            .build());
  }

  @Override
  public void userDelete(
      AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setUserDelete(request),
        (header, response) ->
            AuthUserDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest request,
      StreamObserver<AuthUserChangePasswordResponse> responseObserver) {
    if (request.getPassword().isEmpty() && !request.getHashedPassword().isEmpty()) {
      responseObserver.onError(Status.INVALID_ARGUMENT
          .withDescription("quorate: hashedPassword is not accepted; send the password")
          .asRuntimeException());
      return;
    }
    administer(
        responseObserver,
        call -> call.setChangePassword(request),
        (header, response) ->
            AuthUserChangePasswordResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest request,
      StreamObserver<AuthUserGrantRoleResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setGrantRole(request),
        (header, response) ->
            AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest request,
      StreamObserver<AuthUserRevokeRoleResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRevokeRole(request),
        (header, response) ->
            AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleAdd(
      AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRoleAdd(request),
        (header, response) -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGet(
      AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRoleGet(request),
        (header, response) -> AuthRoleGetResponse.newBuilder()
            .setHeader(header)
            .addAllPerm(response.getPermissionsList())
            .build());
  }

  @Override
  public void roleList(
      AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRoleList(request),
        (header, response) -> AuthRoleListResponse.newBuilder()
            .setHeader(header)
            .addAllRoles(response.getNamesList())
            .build());
  }

  @Override
  public void roleDelete(
      AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRoleDelete(request),
        (header, response) ->
            AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest request,
      StreamObserver<AuthRoleGrantPermissionResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setGrantPermission(request),
        (header, response) ->
            AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest request,
      StreamObserver<AuthRoleRevokePermissionResponse> responseObserver) {
    administer(
        responseObserver,
        call -> call.setRevokePermission(request),
        (header, response) ->
            AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build());
  }
}

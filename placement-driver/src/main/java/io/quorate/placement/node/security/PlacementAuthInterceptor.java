package io.quorate.placement.node.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.Callers;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.PlacementServiceGrpc;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the caller's permissions for each request to PD. Methods that are not listed require root. Thread-safe.
 *
 * <p>Streams are checked with every message. So a stream that was opened before authentication was enabled ends at its
 * next message.
 */
public final class PlacementAuthInterceptor implements ServerInterceptor {
  /** Callers that may use a method. */
  private enum Level {
    /** Every caller. */
    OPEN,
    /** Every authenticated user. */
    USER,
    ROOT,
    /** Processes of the cluster. Checked only if this process has a cluster key. */
    SYSTEM
  }

  private static final Map<String, Level> LEVELS = Map.ofEntries(
      Map.entry(PlacementServiceGrpc.getMembersMethod().getFullMethodName(), Level.OPEN),
      Map.entry(PlacementServiceGrpc.getOracleMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getLookupRegionsMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getWatchRegionsMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getListStoresMethod().getFullMethodName(), Level.USER),
      Map.entry(LoadHistoryGrpc.getShowLoadMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getJoinStoreMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getHeartbeatMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getAllocateIdsMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getAskSplitMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(HistoryServiceGrpc.getShowHistoryMethod().getFullMethodName(), Level.USER),
      Map.entry(AuthPlacementGrpc.getLogInMethod().getFullMethodName(), Level.OPEN),
      // AuthService checks the permission for each kind of call.
      Map.entry(AuthPlacementGrpc.getAdministerMethod().getFullMethodName(), Level.OPEN),
      Map.entry(AuthPlacementGrpc.getShowRulesMethod().getFullMethodName(), Level.SYSTEM));

  private static final String COMPACT = HistoryServiceGrpc.getCompactMethod().getFullMethodName();
  private static final String LIST_STORES =
      PlacementServiceGrpc.getListStoresMethod().getFullMethodName();
  private static final String RAFT = "quorate.RaftTransport";

  private static final Status NO_KEY = Status.UNAVAILABLE.withDescription(
      "authentication is enabled, but this placement driver has no key: start it with --cluster-key");
  private static final Status NOT_OF_THE_CLUSTER = Status.UNAUTHENTICATED.withDescription(
      "only cluster processes may send this request: start this process with the cluster's --cluster-key");

  private final boolean keyed;
  private final boolean usersMayCompact;
  private final Supplier<AuthImage> image;

  /**
   * Creates the interceptor.
   *
   * @param keyed whether this process has the cluster key
   * @param usersMayCompact whether compaction needs only a login, instead of root
   * @param image returns the users and roles that this member has applied
   */
  public PlacementAuthInterceptor(
      boolean keyed, boolean usersMayCompact, Supplier<AuthImage> image) {
    this.keyed = keyed;
    this.usersMayCompact = usersMayCompact;
    this.image = image;
  }

  /** Returns whether only processes of the cluster may call the method. */
  static boolean isForClusterProcesses(MethodDescriptor<?, ?> method) {
    return RAFT.equals(method.getServiceName())
        || LEVELS.get(method.getFullMethodName()) == Level.SYSTEM;
  }

  /** Returns whether only stores and PD members call the method. A gateway reads the rules as a client. */
  public static boolean isForPeers(MethodDescriptor<?, ?> method) {
    return isForClusterProcesses(method)
        && !method
            .getFullMethodName()
            .equals(AuthPlacementGrpc.getShowRulesMethod().getFullMethodName());
  }

  private Optional<Status> refusal(Level level, Principal principal) {
    AuthImage now = image.get();
    if (level == Level.OPEN) {
      return Optional.empty();
    }
    if (!keyed) {
      return now.enabled() ? Optional.of(NO_KEY) : Optional.empty();
    }
    PermissionChecker permissionChecker = new PermissionChecker(now);
    return switch (level) {
      case OPEN -> Optional.empty();
      case SYSTEM -> principal.isSystem() ? Optional.empty() : Optional.of(NOT_OF_THE_CLUSTER);
      case USER -> permissionChecker.refusal(principal).map(AuthError::status);
      case ROOT -> permissionChecker.refusalToAdminister(principal).map(AuthError::status);
    };
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    Level level = isForClusterProcesses(call.getMethodDescriptor())
        ? Level.SYSTEM
        : usersMayCompact && method.equals(COMPACT)
            ? Level.USER
            : LEVELS.getOrDefault(method, Level.ROOT);
    Principal principal = Callers.current();
    Optional<Status> refusal = refusal(level, principal);
    if (refusal.isPresent()) {
      call.close(refusal.get(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    if (method.equals(LIST_STORES) && refusal(Level.ROOT, principal).isPresent()) {
      return next.startCall(new WithoutTenants<>(call), headers);
    }
    boolean unary = call.getMethodDescriptor().getType().clientSendsOneMessage()
        && call.getMethodDescriptor().getType().serverSendsOneMessage();
    if (unary || !keyed || level == Level.OPEN || principal.isSystem()) {
      return next.startCall(call, headers);
    }
    return new Watched<>(call, level, principal).listen(headers, next);
  }

  /** A call that is closed when its caller loses the permission. */
  private final class Watched<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Level level;
    private final Principal principal;

    @GuardedBy("this")
    private boolean over;

    Watched(ServerCall<Q, A> call, Level level, Principal principal) {
      super(call);
      this.level = level;
      this.principal = principal;
    }

    ServerCall.Listener<Q> listen(Metadata headers, ServerCallHandler<Q, A> next) {
      return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
        @Override
        public void onMessage(Q message) {
          if (passes()) {
            super.onMessage(message);
          } else {
            super.onCancel();
          }
        }
      };
    }

    private synchronized boolean passes() {
      Optional<Status> refusal = over ? Optional.empty() : refusal(level, principal);
      if (refusal.isPresent()) {
        over = true;
        super.close(refusal.get(), new Metadata());
      }
      return !over;
    }

    @Override
    public synchronized void sendMessage(A message) {
      if (passes()) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!over) {
        over = true;
        super.close(status, trailers);
      }
    }

    @Override
    public synchronized boolean isCancelled() {
      return over || super.isCancelled();
    }
  }
}

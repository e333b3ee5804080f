package io.quorate.placement.node.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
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
import io.quorate.auth.ProcessRefusal;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.MemberAdminGrpc;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.PlacementServiceGrpc;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the caller's permissions for each request to PD. Selects its namespace. Methods that are
 * not listed require an operator. Thread-safe.
 *
 * <p>Streams are checked with every message. So a stream that was opened before authentication was
 * enabled ends at its next message.
 */
public final class PlacementAuthInterceptor implements ServerInterceptor {
  /** Callers that may use a method. */
  private enum Level {
    /** Every caller. */
    OPEN,
    /** Every authenticated user. */
    USER,
    /** Every authenticated user of {@code default}. */
    DEFAULT_USER,
    /** Root of the namespace, or an operator. */
    ROOT,
    /** Root of {@code default}. */
    OPERATOR,
    /** Processes of the cluster. Checked only if this process has a cluster key. */
    SYSTEM
  }

  private static final Map<String, Level> LEVELS = Map.ofEntries(
      Map.entry(PlacementServiceGrpc.getMembersMethod().getFullMethodName(), Level.OPEN),
      Map.entry(PlacementServiceGrpc.getOracleMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getLookupRegionsMethod().getFullMethodName(), Level.USER),
      Map.entry(PlacementServiceGrpc.getListStoresMethod().getFullMethodName(), Level.USER),
      Map.entry(LoadHistoryGrpc.getShowLoadMethod().getFullMethodName(), Level.DEFAULT_USER),
      Map.entry(NamespaceAdminGrpc.getListNamespacesMethod().getFullMethodName(), Level.USER),
      Map.entry(HistoryServiceGrpc.getCompactMethod().getFullMethodName(), Level.ROOT),
      Map.entry(HistoryServiceGrpc.getHoldBarrierMethod().getFullMethodName(), Level.ROOT),
      Map.entry(HistoryServiceGrpc.getRenewBarrierMethod().getFullMethodName(), Level.ROOT),
      Map.entry(HistoryServiceGrpc.getReleaseBarrierMethod().getFullMethodName(), Level.ROOT),
      Map.entry(PlacementServiceGrpc.getJoinStoreMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getHeartbeatMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getAllocateIdsMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(PlacementServiceGrpc.getAskSplitMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(MemberAdminGrpc.getReportDivergenceMethod().getFullMethodName(), Level.SYSTEM),
      Map.entry(HistoryServiceGrpc.getShowHistoryMethod().getFullMethodName(), Level.USER),
      Map.entry(AuthPlacementGrpc.getLogInMethod().getFullMethodName(), Level.OPEN),
      // AuthService checks the permission for each kind of call.
      Map.entry(AuthPlacementGrpc.getAdministerMethod().getFullMethodName(), Level.OPEN),
      Map.entry(AuthPlacementGrpc.getShowRulesMethod().getFullMethodName(), Level.SYSTEM));

  private static final String COMPACT = HistoryServiceGrpc.getCompactMethod().getFullMethodName();
  private static final String LIST_STORES =
      PlacementServiceGrpc.getListStoresMethod().getFullMethodName();
  private static final String MEMBERS = PlacementServiceGrpc.getMembersMethod().getFullMethodName();
  private static final Status NOT_LEADER =
      Status.UNAVAILABLE.withDescription("this PD is not the leader");
  private static final String RAFT = "quorate.RaftTransport";

  private static final Status NO_KEY = Status.UNAVAILABLE.withDescription(
      "authentication is enabled, but this placement driver has no key: start it with --cluster-key");
  private static final Status NOT_OF_THE_CLUSTER = ProcessRefusal.NOT_A_PROCESS.status();

  private static final Context.Key<SocketAddress> ADDRESS = Context.key("quorate-caller-address");

  private static final Logger LOG = LoggerFactory.getLogger(PlacementAuthInterceptor.class);
  private static final Duration WARNING_PERIOD = Duration.ofSeconds(10);

  private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
  private final boolean keyed;
  private final BooleanSupplier usersMayCompact;
  private final Supplier<ClusterImage> image;
  private final BooleanSupplier leading;

  /**
   * Creates the interceptor.
   *
   * @param keyed whether this process has the cluster key
   * @param usersMayCompact whether compaction needs only a login, instead of root
   * @param image returns the state that this member has applied
   * @param leading returns whether this member is the leader
   */
  public PlacementAuthInterceptor(
      boolean keyed,
      BooleanSupplier usersMayCompact,
      Supplier<ClusterImage> image,
      BooleanSupplier leading) {
    this.leading = leading;
    this.keyed = keyed;
    this.usersMayCompact = usersMayCompact;
    this.image = image;
  }

  /** Returns whether only processes of the cluster may call the method. */
  static boolean isForClusterProcesses(MethodDescriptor<?, ?> method) {
    return RAFT.equals(method.getServiceName())
        || LEVELS.get(method.getFullMethodName()) == Level.SYSTEM;
  }

  /**
   * Returns whether only stores and PD members call the method. A gateway reads the rules as a
   * client.
   */
  public static boolean isForPeers(MethodDescriptor<?, ?> method) {
    return isForClusterProcesses(method)
        && !method
            .getFullMethodName()
            .equals(AuthPlacementGrpc.getShowRulesMethod().getFullMethodName());
  }

  /** Returns the address of the caller whose call the current thread serves. */
  static String callerAddress() {
    return String.valueOf(ADDRESS.get());
  }

  /** A member whose peers lack its key has no leader, and only its log can say why. */
  private Status refuseProcess() {
    long now = System.nanoTime();
    long due = nextWarningNanos.get();
    if (now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_PERIOD.toNanos())) {
      LOG.warn(
          "a process without this one's cluster key was refused: caller={}. Give all servers the same --cluster-key, or none",
          callerAddress());
    }
    return NOT_OF_THE_CLUSTER;
  }

  private Optional<Status> refusal(Level level, Selection selection) {
    Principal principal = selection.caller();
    AuthImage now = image.get().in(principal.namespace()).auth();
    if (level == Level.OPEN) {
      return Optional.empty();
    }
    if (!keyed) {
      return now.enabled() ? Optional.of(NO_KEY) : Optional.empty();
    }
    PermissionChecker permissionChecker = new PermissionChecker(now);
    if (principal.namespace() != NamespaceKeys.DEFAULT
        && (level == Level.OPERATOR || level == Level.DEFAULT_USER)) {
      return Optional.of(AuthError.PERMISSION_DENIED.status());
    }
    return switch (level == Level.USER && selection.isByOperator() ? Level.OPERATOR : level) {
      case OPEN -> Optional.empty();
      case SYSTEM -> principal.isSystem() ? Optional.empty() : Optional.of(refuseProcess());
      case USER, DEFAULT_USER -> permissionChecker.refusal(principal).map(AuthError::status);
      case ROOT, OPERATOR ->
        permissionChecker.refusalToAdminister(principal).map(AuthError::status);
    };
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (call.getMethodDescriptor().getFullMethodName().equals(MEMBERS)) {
      return next.startCall(call, headers);
    }
    ClusterImage now = image.get();
    Selection selection = Selection.of(
        Callers.current(),
        Selection.requested(headers),
        now.namespaces().table(),
        new PermissionChecker(now.auth()));
    if (selection.refusal().isPresent()) {
      // A follower may not have applied the creation yet.
      call.close(
          leading.getAsBoolean() ? selection.refusal().get().status() : NOT_LEADER, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(
        selection
            .context()
            .withValue(ADDRESS, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
        call,
        headers,
        (same, sameHeaders) -> check(selection, call, headers, next));
  }

  private <Q, A> ServerCall.Listener<Q> check(
      Selection selection, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    Level level = isForClusterProcesses(call.getMethodDescriptor())
        ? Level.SYSTEM
        : method.equals(COMPACT) && usersMayCompact.getAsBoolean()
            ? Level.USER
            : LEVELS.getOrDefault(method, Level.OPERATOR);
    Optional<Status> refusal = refusal(level, selection);
    if (refusal.isPresent()) {
      call.close(refusal.get(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    if (method.equals(LIST_STORES) && refusal(Level.OPERATOR, selection).isPresent()) {
      return next.startCall(new WithoutTenants<>(call), headers);
    }
    boolean unary = call.getMethodDescriptor().getType().clientSendsOneMessage()
        && call.getMethodDescriptor().getType().serverSendsOneMessage();
    if (unary || !keyed || level == Level.OPEN || selection.caller().isSystem()) {
      return next.startCall(call, headers);
    }
    return new Watched<>(call, level, selection).listen(headers, next);
  }

  /** A call that is closed when its caller loses the permission. */
  private final class Watched<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Level level;
    private final Selection selection;

    @GuardedBy("this")
    private boolean over;

    Watched(ServerCall<Q, A> call, Level level, Selection selection) {
      super(call);
      this.level = level;
      this.selection = selection;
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
      Optional<Status> refusal = over ? Optional.empty() : refusal(level, selection);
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

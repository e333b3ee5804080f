package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.LeaseAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.auth.StreamRights;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeasePages;
import io.quorate.client.placement.AuthView;
import io.quorate.concurrent.Futures;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.Envelope;
import io.quorate.proto.LeaseKeepAliveRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.WatchRequest;
import io.quorate.region.engine.StoreEngine;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of a stream's user before a request reaches its region. It uses the
 * current users and roles, so changes apply immediately. The user was authenticated when the stream
 * was opened. Owned by the store. Thread-safe, never blocks.
 */
public final class AccessGuard {
  private final RegionDispatch regions;
  /** Null if the cluster has no key. Callers then cannot be authenticated. */
  private final @Nullable AuthView view;

  private final DataAudit audit;

  /**
   * Whether the keys are those of another namespace than the users', so that only root has any
   * permission.
   */
  private final boolean rootOnly;

  /** Whether the namespace of the users is dropped, so that they cannot be fetched any more. */
  private final BooleanSupplier usersDropped;

  private volatile LeaseAccess.KeyFinder leaseKeys = (lease, ranges) ->
      CompletableFuture.failedFuture(new IllegalStateException("the store is starting"));

  /** Null while the store is starting. */
  private volatile @Nullable ForeignLocks foreignLocks;

  /** Null while the store is starting. */
  private volatile @Nullable TxnDelegate delegate;

  public AccessGuard(RegionDispatch regions, Optional<AuthView> view, DataAudit audit) {
    this(regions, UnaryOperator.identity(), view.orElse(null), audit, false, () -> false);
  }

  private AccessGuard(
      RegionDispatch regions,
      UnaryOperator<RegionDispatch> limit,
      @Nullable AuthView view,
      DataAudit audit,
      boolean rootOnly,
      BooleanSupplier usersDropped) {
    this.regions = limit.apply((envelope, request, sink) -> {
      if (request.getDelegated()) {
        coordinate(request, sink);
      } else {
        regions.handle(envelope, request, sink);
      }
    });
    this.rootOnly = rootOnly;
    this.usersDropped = usersDropped;
    this.view = view;
    this.audit = audit;
  }

  /** Without an audit log. */
  AccessGuard(RegionDispatch regions, Optional<AuthView> view) {
    this(regions, view, new DataAudit(/* enabled= */ false, line -> {}));
  }

  /**
   * Receives the store's own client, which finds the keys of leases, resolves locks and coordinates
   * transactions for users.
   */
  public void start(int namespace, QuorateClient client, StoreEngine engine, RequestMemory memory) {
    leaseKeys = LeasePages.keyFinder(client.leases());
    foreignLocks = new ForeignLocks(
        engine::region,
        new KeyMapping(namespace),
        client.lockResolver(),
        client.placement().oracle());
    delegate = new TxnDelegate(client, memory.pool(RequestMemory.Part.RANGES));
  }

  /** Returns whether the caller may speak for other clients. Without a key, anybody can. */
  public boolean mayBeGateway(Principal caller) {
    return view == null || caller.isSystem();
  }

  /** Returns a guard that admits this one's root to the regions of another namespace. */
  AccessGuard forOperators(RegionDispatch other) {
    return new AccessGuard(other, UnaryOperator.identity(), view, audit, true, usersDropped);
  }

  /** Returns a guard for the users of another namespace. */
  AccessGuard forUsers(
      RegionDispatch other,
      UnaryOperator<RegionDispatch> limit,
      AuthView users,
      BooleanSupplier dropped) {
    return new AccessGuard(other, limit, users, audit, false, dropped);
  }

  private static Optional<AuthError> refusal(
      PermissionChecker permissions, Principal caller, boolean rootOnly) {
    return rootOnly ? permissions.refusalToAdminister(caller) : permissions.refusal(caller);
  }

  private void coordinate(Request request, Consumer<Response> sink) {
    TxnDelegate coordinator = delegate;
    if (coordinator == null) {
      sink.accept(unavailable(request, "the store is starting; retry"));
    } else {
      Futures.ignore(coordinator.commit(request).thenAccept(sink));
    }
  }

  /** Returns whether a refusal means a failed authentication, not a missing permission. */
  static boolean isAuthFailure(Refusal refusal) {
    return refusal.getMessage().equals(AuthError.USER_EMPTY.text())
        || refusal.getMessage().equals(AuthError.INVALID_TOKEN.text());
  }

  /** Passes the current users and roles on, immediately if they are cached. */
  private static void withPermissions(
      AuthView view, Consumer<PermissionChecker> then, Consumer<Throwable> unreachable) {
    Optional<PermissionChecker> known = view.valid();
    if (known.isPresent()) {
      then.accept(known.get());
      return;
    }
    Futures.onComplete(view.fresh(), (permissionChecker, failure) -> {
      if (failure == null) {
        then.accept(permissionChecker);
      } else {
        unreachable.accept(failure);
      }
    });
  }

  /** Passes on OK if the caller is authenticated, and otherwise the status that refuses it. */
  void authenticate(Principal caller, Consumer<Status> then) {
    AuthView rules = view;
    if (rules == null || caller.isSystem()) {
      then.accept(Status.OK);
      return;
    }
    withPermissions(
        rules,
        known ->
            then.accept(refusal(known, caller, rootOnly).map(AuthError::status).orElse(Status.OK)),
        failure -> then.accept(OfWatches.NO_RULES));
  }

  // ------------------------------------------------------------------ Requests

  /**
   * Returns the checked dispatch for one stream.
   *
   * @param onAuthFailure called when the user of the stream is no longer valid
   */
  RegionDispatch of(Principal principal, Consumer<AuthError> onAuthFailure) {
    AuthView rules = view;
    return audit.of(
        principal,
        rules == null || principal.isSystem()
            ? regions
            : (envelope, request, sink) -> withPermissions(
                rules,
                permissionChecker -> {
                  RightsFence fence = new RightsFence(rules, permissionChecker, principal);
                  admit(new GuardedRequest(
                      envelope,
                      // The region of another namespace knows only the revision of its own users.
                      withoutWitness(rootOnly ? request : fence.mark(request)),
                      response -> fence.respond(request, response, sink),
                      permissionChecker,
                      principal,
                      onAuthFailure));
                },
                failure -> {
                  if (usersDropped.getAsBoolean()) {
                    sink.accept(refused(request, AuthError.INVALID_TOKEN.text()));
                    onAuthFailure.accept(AuthError.INVALID_TOKEN);
                  } else {
                    sink.accept(unreachable(request));
                  }
                }));
  }

  /** A region believes the revision of a request with a witness. */
  private static Request withoutWitness(Request request) {
    return request.hasWitness() ? request.toBuilder().clearWitness().build() : request;
  }

  /** A request with everything that its check needs. */
  private record GuardedRequest(
      Envelope envelope,
      Request request,
      Consumer<Response> sink,
      PermissionChecker permissionChecker,
      Principal principal,
      Consumer<AuthError> onAuthFailure) {
    UserRights rights() {
      return new UserRights(permissionChecker, principal);
    }

    /** Returns the same request, whose response will not name keys of others. */
    GuardedRequest concealing() {
      return new GuardedRequest(
          envelope,
          request,
          response -> sink.accept(ForeignLocks.conceal(response, rights())),
          permissionChecker,
          principal,
          onAuthFailure);
    }
  }

  private void admit(GuardedRequest request) {
    Request message = request.request();
    Optional<AuthError> authFailure =
        refusal(request.permissionChecker(), request.principal(), rootOnly);
    if (authFailure.isPresent()) {
      request.sink().accept(refused(message, authFailure.get().text()));
      request.onAuthFailure().accept(authFailure.get());
    } else if (request
            .permissionChecker()
            .refusalToAdminister(request.principal())
            .isPresent()
        || ((request.permissionChecker().image().enabled()
                || request.principal().namespace() != NamespaceKeys.DEFAULT)
            && (message.hasLeaseRegister() || message.hasLeaseStrip()))) {
      admitUser(request.concealing());
    } else {
      boolean operator = request.principal().namespace() == NamespaceKeys.DEFAULT;
      regions.handle(request.envelope(), operator ? message : confined(request), request.sink());
    }
  }

  private static Request confined(GuardedRequest request) {
    return UntrustedSteps.confine(request.request(), request.rights());
  }

  private void admitUser(GuardedRequest request) {
    ForeignLocks locks = foreignLocks;
    Optional<String> refusal = new RequestRules(request.rights())
        .refusal(request.request())
        .filter(
            denied -> locks == null || !locks.countsDeletion(request.request(), request.rights()));
    if (refusal.isPresent()) {
      request.sink().accept(refused(request.request(), refusal.get()));
    } else if (request.request().getCheckTxn().hasMet()) {
      checkLock(request, locks);
    } else if (request.request().hasLeaseKeepAlive()) {
      keepAlive(request);
    } else if (request.request().hasLeaseKeys()) {
      regions.handle(
          request.envelope(),
          request.request(),
          response -> request.sink().accept(shown(request, response)));
    } else if (request.request().hasLeaseList()) {
      regions.handle(
          request.envelope(),
          request.request(),
          response -> ifAllowed(
              request,
              LeaseAccess.toRead(request.permissionChecker(), request.principal(), leaseKeys)
                  .refusal(response.getLeaseList().getIdsList()),
              () -> request.sink().accept(response)));
    } else {
      List<Long> leases = RequestRules.changedLeases(request.request());
      Runnable handle = () -> regions.handle(request.envelope(), confined(request), request.sink());
      if (leases.isEmpty()) {
        handle.run();
      } else {
        ifAllowed(request, writeAccess(request).refusal(leases), handle);
      }
    }
  }

  private static void checkLock(GuardedRequest request, @Nullable ForeignLocks locks) {
    if (locks == null) {
      request.sink().accept(unavailable(request.request(), "the store is starting; retry"));
      return;
    }
    Futures.onComplete(
        locks.check(request.request()),
        (response, failure) -> request
            .sink()
            .accept(
                failure == null
                    ? response
                    : unavailable(
                        request.request(),
                        "the state of the lock's transaction could not be read; retry")));
  }

  private LeaseAccess writeAccess(GuardedRequest request) {
    return LeaseAccess.toWrite(request.permissionChecker(), request.principal(), leaseKeys);
  }

  private static void ifAllowed(
      GuardedRequest request, CompletableFuture<Optional<AuthError>> check, Runnable then) {
    Futures.onComplete(check, (refusal, failure) -> {
      if (failure != null) {
        request.sink().accept(leaseKeysUnknown(request.request()));
      } else if (refusal.isPresent()) {
        request.sink().accept(leaseRefused(request));
      } else {
        then.run();
      }
    });
  }

  private static Response leaseRefused(GuardedRequest request) {
    return refused(
        request.request(), request.rights().denied("lacks the permission for a key of the lease"));
  }

  /**
   * One request renews many leases. Those without the permission must not make the others expire.
   */
  private void keepAlive(GuardedRequest request) {
    List<Long> leases = request.request().getLeaseKeepAlive().getIdsList();
    Futures.onComplete(writeAccess(request).denied(leases), (denied, failure) -> {
      if (failure != null) {
        request.sink().accept(leaseKeysUnknown(request.request()));
      } else if (!leases.isEmpty() && denied.containsAll(leases)) {
        request.sink().accept(leaseRefused(request));
      } else {
        regions.handle(
            request.envelope(),
            request.request().toBuilder()
                .setLeaseKeepAlive(without(request.request().getLeaseKeepAlive(), denied))
                .build(),
            response -> request.sink().accept(withUnknown(response, leases, denied)));
      }
    });
  }

  /** Returns the request without these leases and their grant revisions. */
  static LeaseKeepAliveRequest without(LeaseKeepAliveRequest request, Set<Long> omitted) {
    LeaseKeepAliveRequest.Builder rest = request.toBuilder().clearIds().clearGrantRevisions();
    for (int i = 0; i < request.getIdsCount(); i++) {
      if (!omitted.contains(request.getIds(i))) {
        rest.addIds(request.getIds(i));
        if (i < request.getGrantRevisionsCount()) {
          rest.addGrantRevisions(request.getGrantRevisions(i));
        }
      }
    }
    return rest.build();
  }

  /**
   * Returns the response for all leases of a request, in which the omitted ones have an unknown
   * time to live.
   */
  private static Response withUnknown(Response response, List<Long> leases, Set<Long> omitted) {
    if (!response.hasLeaseKeepAlive()) {
      return response;
    }
    Iterator<Long> renewed = response.getLeaseKeepAlive().getTtlsList().iterator();
    Response.Builder all = response.toBuilder();
    all.getLeaseKeepAliveBuilder().clearTtls();
    leases.forEach(lease ->
        all.getLeaseKeepAliveBuilder().addTtls(omitted.contains(lease) ? -1 : renewed.next()));
    return all.build();
  }

  private static Response shown(GuardedRequest request, Response response) {
    List<ByteString> keys = response.getLeaseKeys().getKeysList();
    // The message must not name the key.
    return UserRights.all(keys, key -> request.rights().read(KeyRange.single(Bytes.of(key))))
            .isPresent()
        ? leaseRefused(request)
        : response;
  }

  static Response refused(Request request, String why) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRefusal(Refusal.newBuilder().setCode(RefusalCode.PERMISSION_DENIED).setMessage(why))
        .build();
  }

  static Response unreachable(Request request) {
    return unavailable(request, "the placement driver did not return users and roles; retry");
  }

  private static Response leaseKeysUnknown(Request request) {
    return unavailable(
        request, "the keys of the lease could not be read for the permission check; retry");
  }

  static Response unavailable(Request request, String reason) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRegionError(Wire.error(new RegionError.Unavailable(reason)))
        .build();
  }

  // ------------------------------------------------------------------ Watches

  /** Returns the permission check for the watches of one stream. */
  OfWatches ofWatches(Principal principal) {
    return new OfWatches(view, principal, rootOnly);
  }

  /**
   * Permission check of one stream. Its messages are checked one after the other. Thread-safe. The
   * callbacks run outside the lock.
   */
  static final class OfWatches {
    private static final Status NO_RULES = Status.UNAVAILABLE.withDescription(
        "the placement driver did not return users and roles; retry");

    private final @Nullable AuthView view;
    private final Principal principal;
    private final boolean rootOnly;
    private final StreamRights rights;

    @GuardedBy("this")
    private CompletableFuture<Boolean> before = CompletableFuture.completedFuture(true);

    private OfWatches(@Nullable AuthView view, Principal principal, boolean rootOnly) {
      this.rootOnly = rootOnly;
      this.view = view;
      this.principal = principal;
      this.rights = new StreamRights(principal);
    }

    /**
     * Returns whether the stream may send the events that it has read so far; if not, the status
     * with which it ends.
     */
    CompletableFuture<Status> recheck() {
      AuthView rules = view;
      if (rules == null || principal.isSystem()) {
        return CompletableFuture.completedFuture(Status.OK);
      }
      return rules
          .valid()
          .map(CompletableFuture::completedFuture)
          .orElseGet(rules::fresh)
          .handle((known, failure) ->
              failure != null ? NO_RULES : rights.areKeptBy(known) ? Status.OK : StreamRights.LOST);
    }

    /**
     * Checks a message after the ones before it. Passes on a function that returns the error if the
     * user may not watch a range.
     *
     * @param unreachable receives the final status of the stream if PD does not respond
     */
    void checked(
        WatchRequest request,
        Consumer<Function<KeyRange, Optional<String>>> then,
        Consumer<Status> unreachable) {
      AuthView rules = view;
      if (rules == null || principal.isSystem()) {
        then.accept(range -> Optional.empty());
        return;
      }
      CompletableFuture<PermissionChecker> permissionChecker = request.getCreatesCount() == 0
          ? CompletableFuture.completedFuture(new PermissionChecker(AuthImage.EMPTY))
          : rules.valid().map(CompletableFuture::completedFuture).orElseGet(rules::fresh);
      CompletableFuture<Boolean> own;
      synchronized (this) {
        own = before.thenCombine(permissionChecker, (done, known) -> {
          if (request.getCreatesCount() > 0) {
            rights.areKeptBy(known);
          }
          then.accept(range -> refusal(known, principal, rootOnly)
              .map(AuthError::text)
              .or(() -> new UserRights(known, principal).read(range)));
          return done;
        });
        before = own.exceptionally(failure -> false);
      }
      Futures.onComplete(own, (done, failure) -> {
        if (failure != null) {
          unreachable.accept(NO_RULES);
        }
      });
    }
  }
}

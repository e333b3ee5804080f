package io.quorate.store;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.AuthImage;
import io.quorate.auth.LeaseAccess;
import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.client.placement.AuthView;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.WatchRequest;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of a stream's user before a request reaches its region. It uses the current users and roles,
 * so changes apply immediately. The user was authenticated when the stream was opened. Owned by the store. Thread-safe,
 * never blocks.
 */
final class AccessGuard {
  private final RegionDispatch regions;
  /** Null if the cluster has no key. Callers then cannot be authenticated. */
  private final @Nullable AuthView view;

  private final DataAudit audit;

  private volatile LeaseAccess.KeyFinder leaseKeys = (lease, ranges) ->
      CompletableFuture.failedFuture(new IllegalStateException("the store is starting"));

  AccessGuard(RegionDispatch regions, Optional<AuthView> view, DataAudit audit) {
    this.regions = regions;
    this.view = view.orElse(null);
    this.audit = audit;
  }

  /** Without an audit log. */
  AccessGuard(RegionDispatch regions, Optional<AuthView> view) {
    this(regions, view, new DataAudit(/* enabled= */ false, line -> {}));
  }

  /** Sets the function that finds the keys of a lease in all regions. */
  void findLeaseKeysBy(LeaseAccess.KeyFinder finder) {
    leaseKeys = finder;
  }

  /** Returns the unchecked dispatch for the store's own requests. */
  RegionDispatch ofStore() {
    return regions;
  }

  /** Returns whether a refusal means a failed authentication, not a missing permission. */
  static boolean isStranger(Refusal refusal) {
    return refusal.getMessage().equals(AuthError.USER_EMPTY.text())
        || refusal.getMessage().equals(AuthError.INVALID_TOKEN.text());
  }

  /** Passes the current users and roles on, immediately if they are cached. */
  private static void judge(
      AuthView view, Consumer<PermissionChecker> then, Consumer<Throwable> unreachable) {
    Optional<PermissionChecker> known = view.valid();
    if (known.isPresent()) {
      then.accept(known.get());
      return;
    }
    var unused = view.fresh().whenComplete((permissionChecker, failure) -> {
      if (failure == null) {
        then.accept(permissionChecker);
      } else {
        unreachable.accept(failure);
      }
    });
  }

  // ------------------------------------------------------------------ Requests

  /**
   * Returns the checked dispatch for one stream.
   *
   * @param onStranger called when the user of the stream is no longer valid
   */
  RegionDispatch of(Principal who, Consumer<AuthError> onStranger) {
    AuthView rules = view;
    return audit.of(
        who,
        rules == null || who.isSystem()
            ? regions
            : (envelope, request, sink) -> judge(
                rules,
                permissionChecker ->
                    admit(new Asked(envelope, request, sink, permissionChecker, who, onStranger)),
                failure -> sink.accept(unreachable(request))));
  }

  /** A request with everything that its check needs. */
  private record Asked(
      Envelope envelope,
      Request request,
      Consumer<Response> sink,
      PermissionChecker permissionChecker,
      Principal who,
      Consumer<AuthError> onStranger) {
    RequestRules rules() {
      return new RequestRules(permissionChecker, who);
    }
  }

  private void admit(Asked asked) {
    Optional<AuthError> stranger = asked.permissionChecker().refusal(asked.who());
    Optional<AuthError> refusal =
        stranger.isPresent() ? stranger : asked.rules().refusal(asked.request());
    if (refusal.isPresent()) {
      asked.sink().accept(refused(asked.request(), refusal.get()));
      stranger.ifPresent(asked.onStranger());
    } else if (asked.permissionChecker().refusalToAdminister(asked.who()).isEmpty()) {
      regions.handle(asked.envelope(), asked.request(), asked.sink());
    } else if (asked.request().hasLeaseKeepAlive()) {
      keepAlive(asked);
    } else if (asked.request().hasLeaseKeys()) {
      regions.handle(
          asked.envelope(), asked.request(), answer -> asked.sink().accept(shown(asked, answer)));
    } else if (asked.request().hasLeaseList()) {
      regions.handle(
          asked.envelope(),
          asked.request(),
          answer -> ifAllowed(
              asked,
              LeaseAccess.toRead(asked.permissionChecker(), asked.who(), leaseKeys)
                  .refusal(answer.getLeaseList().getIdsList()),
              () -> asked.sink().accept(answer)));
    } else {
      List<Long> leases = RequestRules.changedLeases(asked.request());
      Runnable handle = () -> regions.handle(asked.envelope(), asked.request(), asked.sink());
      if (leases.isEmpty()) {
        handle.run();
      } else {
        ifAllowed(asked, writeAccess(asked).refusal(leases), handle);
      }
    }
  }

  private LeaseAccess writeAccess(Asked asked) {
    return LeaseAccess.toWrite(asked.permissionChecker(), asked.who(), leaseKeys);
  }

  private static void ifAllowed(
      Asked asked, CompletableFuture<Optional<AuthError>> check, Runnable then) {
    var unused = check.whenComplete((refusal, failure) -> {
      if (failure != null) {
        asked.sink().accept(leaseKeysUnknown(asked.request()));
      } else if (refusal.isPresent()) {
        asked.sink().accept(refused(asked.request(), refusal.get()));
      } else {
        then.run();
      }
    });
  }

  /** One request renews many leases. Those without the permission must not make the others expire. */
  private void keepAlive(Asked asked) {
    List<Long> leases = asked.request().getLeaseKeepAlive().getIdsList();
    var unused = writeAccess(asked).denied(leases).whenComplete((denied, failure) -> {
      if (failure != null) {
        asked.sink().accept(leaseKeysUnknown(asked.request()));
      } else if (!leases.isEmpty() && denied.containsAll(leases)) {
        asked.sink().accept(refused(asked.request(), AuthError.PERMISSION_DENIED));
      } else {
        Request.Builder allowed = asked.request().toBuilder();
        allowed
            .getLeaseKeepAliveBuilder()
            .clearIds()
            .addAllIds(leases.stream().filter(lease -> !denied.contains(lease)).toList());
        regions.handle(
            asked.envelope(),
            allowed.build(),
            answer -> asked.sink().accept(withUnknown(answer, leases, denied)));
      }
    });
  }

  /** Returns the response for all leases of a request, in which the omitted ones have an unknown time to live. */
  private static Response withUnknown(Response answer, List<Long> leases, Set<Long> omitted) {
    if (!answer.hasLeaseKeepAlive()) {
      return answer;
    }
    Iterator<Long> renewed = answer.getLeaseKeepAlive().getTtlsList().iterator();
    Response.Builder all = answer.toBuilder();
    all.getLeaseKeepAliveBuilder().clearTtls();
    leases.forEach(lease ->
        all.getLeaseKeepAliveBuilder().addTtls(omitted.contains(lease) ? -1 : renewed.next()));
    return all.build();
  }

  private static Response shown(Asked asked, Response answer) {
    List<ByteString> keys = answer.getLeaseKeys().getKeysList();
    return asked
        .rules()
        .refusalToShow(keys.stream().map(Bytes::of).toList())
        .map(refusal -> refused(asked.request(), refusal))
        .orElse(answer);
  }

  private static Response refused(Request request, AuthError why) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRefusal(
            Refusal.newBuilder().setCode(RefusalCode.PERMISSION_DENIED).setMessage(why.text()))
        .build();
  }

  private static Response unreachable(Request request) {
    return unavailable(request, "the placement driver did not return users and roles; retry");
  }

  private static Response leaseKeysUnknown(Request request) {
    return unavailable(
        request, "the keys of the lease could not be read for the permission check; retry");
  }

  private static Response unavailable(Request request, String why) {
    return Response.newBuilder()
        .setRequestId(request.getRequestId())
        .setRegionError(Wire.error(new RegionError.Unavailable(why)))
        .build();
  }

  // ------------------------------------------------------------------ Watches

  /** Returns the permission check for the watches of one stream. */
  OfWatches ofWatches(Principal who) {
    return new OfWatches(view, who);
  }

  /**
   * Permission check of one stream. Its messages are checked one after the other. Thread-safe. The callbacks run
   * outside the lock.
   */
  static final class OfWatches {
    private final @Nullable AuthView view;
    private final Principal who;
    private CompletableFuture<Boolean> before = CompletableFuture.completedFuture(true);

    private OfWatches(@Nullable AuthView view, Principal who) {
      this.view = view;
      this.who = who;
    }

    /**
     * Checks a message after the ones before it. Passes on a function that returns the error if the user may not watch
     * a range.
     *
     * @param unreachable receives the final status of the stream if PD does not respond
     */
    void judged(
        WatchRequest request,
        Consumer<Function<KeyRange, Optional<AuthError>>> then,
        Consumer<Status> unreachable) {
      AuthView rules = view;
      if (rules == null || who.isSystem()) {
        then.accept(range -> Optional.empty());
        return;
      }
      CompletableFuture<PermissionChecker> permissionChecker = request.getCreatesCount() == 0
          ? CompletableFuture.completedFuture(new PermissionChecker(AuthImage.EMPTY))
          : rules.valid().map(CompletableFuture::completedFuture).orElseGet(rules::fresh);
      CompletableFuture<Boolean> mine;
      synchronized (this) {
        mine = before.thenCombine(permissionChecker, (done, known) -> {
          then.accept(range -> known.refusalToRead(who, range));
          return done;
        });
        before = mine.exceptionally(failure -> false);
      }
      var unused = mine.whenComplete((done, failure) -> {
        if (failure != null) {
          unreachable.accept(Status.UNAVAILABLE.withDescription(
              "the placement driver did not return users and roles; retry"));
        }
      });
    }
  }
}

package io.quorate.placement.node.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthLease;
import io.quorate.auth.Principal;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ChangeNamespace;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.security.NamespaceAuthRule;
import io.quorate.placement.registry.Envelopes;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.ChangeNamespaceResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListNamespacesRequest;
import io.quorate.proto.ListNamespacesResponse;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Serves the administration of namespaces. Runs on gRPC's threads; never blocks. */
public final class NamespaceService extends NamespaceAdminGrpc.NamespaceAdminImplBase {
  private static final Executor AFTER_AUTH_LEASE = CompletableFuture.delayedExecutor(
      AuthLease.ACK_AFTER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

  /** With the delay of the response, below the shortest timeout of an attempt. */
  private static final long CREATION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

  /** Not the common pool, which the program around an embedded cluster may keep busy. */
  private static final Executor OWN_THREAD = Thread::startVirtualThread;

  private static final Executor POLL =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, OWN_THREAD);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final PlacementGroup group;
  private final Optional<Function<String, CompletableFuture<String>>> hash;

  @GuardedBy("this")
  private CompletableFuture<Boolean> lastCreation = CompletableFuture.completedFuture(true);

  /**
   * @param hash hashes a password; absent without a cluster key, when no namespace can have
   *     authentication
   */
  public NamespaceService(
      PlacementGroup group, Optional<Function<String, CompletableFuture<String>>> hash) {
    this.group = group;
    this.hash = hash;
  }

  /** Returns an identity for a namespace. */
  static long newIdentity() {
    return RANDOM.nextLong() | 1;
  }

  private void confirmed(Envelope envelope, Consumer<PlacementError> refuse, LongConsumer then) {
    Envelopes.refusal(envelope, group.image())
        .ifPresentOrElse(refuse, () -> group.newest(0, refuse, then));
  }

  @Override
  public void listNamespaces(
      ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> out) {
    Principal caller = Selection.current().caller();
    boolean operator = group.isOperator(caller);
    Consumer<PlacementError> refuse = error -> AdminService.respond(
        out, ListNamespacesResponse.newBuilder().setError(error).build());
    confirmed(request.getEnvelope(), refuse, revision -> {
      ClusterImage image = group.image();
      List<NamespaceInfo> wanted = image.namespaces().table().all().stream()
          .filter(info -> operator || info.getId() == caller.namespace())
          .filter(info -> request.getName().isEmpty() || request.getName().equals(info.getName()))
          .map(info -> info.getId() == NamespaceKeys.DEFAULT
              ? info.toBuilder()
                  .setCompacted(image.marks().compacted())
                  .setGcSafePoint(image.gcSafePoint())
                  .build()
              : info)
          .toList();
      group
          .usage(wanted)
          .ifPresentOrElse(
              found -> AdminService.respond(
                  out,
                  ListNamespacesResponse.newBuilder()
                      .addAllNamespaces(
                          found.stream().map(one -> withMetadata(one, image)).toList())
                      .build()),
              () -> refuse.accept(group.notLeader()));
    });
  }

  private static NamespaceStatus withMetadata(NamespaceStatus status, ClusterImage image) {
    ClusterImage own = image.in(status.getInfo().getId());
    return status.toBuilder()
        .setAuthBytes(own.auth().bytes())
        .setBarriers(own.history().gcBarriers().size())
        .build();
  }

  @Override
  public void changeNamespace(
      ChangeNamespaceRequest request, StreamObserver<ChangeNamespaceResponse> out) {
    Futures.onComplete(
        (request.hasCreate()
            ? create(request)
            : change(request.toBuilder().clearRoot().build())),
        (error, failure) -> {
          if (failure != null) {
            out.onError(failure);
          } else if (error.isPresent()) {
            AdminService.respond(
                out, ChangeNamespaceResponse.newBuilder().setError(error.get()).build());
          } else {
            // No process admits a caller by the old record after the response.
            AFTER_AUTH_LEASE.execute(
                () -> AdminService.respond(out, ChangeNamespaceResponse.getDefaultInstance()));
          }
        });
  }

  private CompletableFuture<Optional<PlacementError>> create(ChangeNamespaceRequest request) {
    if (request.hasRoot() && hash.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of(AdminService.invalid(
          "a namespace with a root needs --cluster-key FILE at every placement driver and store")));
    }
    if (request.getRoot().getPassword().isEmpty()) {
      return createSerially(request);
    }
    return hash.orElseThrow()
        .apply(request.getRoot().getPassword())
        .thenCompose(hashed -> createSerially(request.toBuilder()
            .setRoot(request.getRoot().toBuilder().setPassword(hashed))
            .build()))
        .exceptionally(failure -> Optional.of(notHashed(Futures.cause(failure))));
  }

  private static PlacementError notHashed(Throwable cause) {
    return PlacementErrors.of(
        cause instanceof IllegalArgumentException
            ? PlacementError.Code.INVALID
            : PlacementError.Code.BUSY,
        String.valueOf(cause.getMessage()));
  }

  /**
   * All creations need the same next region. Without an order, new callers would take it from those
   * that have backed off.
   */
  private synchronized CompletableFuture<Optional<PlacementError>> createSerially(
      ChangeNamespaceRequest request) {
    long deadline = System.nanoTime() + CREATION_WAIT_NANOS;
    CompletableFuture<Optional<PlacementError>> created = lastCreation
        .thenComposeAsync(previous -> change(request), OWN_THREAD)
        .thenCompose(error -> error.equals(Optional.of(waiting()))
            ? awaitRegion(deadline).thenCompose(waited -> change(request))
            : CompletableFuture.completedFuture(error));
    lastCreation = created
        .handle((error, failure) -> true)
        .completeOnTimeout(true, CREATION_WAIT_NANOS, TimeUnit.NANOSECONDS);
    return created;
  }

  private CompletableFuture<Void> awaitRegion(long deadline) {
    return hasRegion(group.image().nextNamespace()) || System.nanoTime() - deadline >= 0
        ? CompletableFuture.allOf()
        : CompletableFuture.allOf().thenComposeAsync(polled -> awaitRegion(deadline), POLL);
  }

  private CompletableFuture<Optional<PlacementError>> change(ChangeNamespaceRequest request) {
    CompletableFuture<Optional<PlacementError>> outcome = new CompletableFuture<>();
    Consumer<PlacementError> refuse = error -> outcome.complete(Optional.of(error));
    confirmed(request.getEnvelope(), refuse, revision -> {
      ClusterImage image = group.image();
      int next = image.nextNamespace();

      ChangeNamespace change = new ChangeNamespace(
          request.toBuilder().clearEnvelope().setIdentity(newIdentity()).build(),
          hasRegion(next) ? next + 1 : next,
          revision);
      Optional<PlacementError> clash =
          portOfCluster(request, image).or(() -> refusalOfRoot(request, image));
      if (!image.isBootstrapped()) {
        refuse.accept(
            PlacementErrors.of(PlacementError.Code.BUSY, "the cluster has no regions yet: retry"));
      } else if (clash.isPresent()) {
        refuse.accept(clash.get());
      } else if (image.with(change).proposalResult() instanceof ProposalResult.Refused refused) {
        refuse.accept(
            refused.reason() == ProposalResult.Reason.STALE
                ? orderRegion(next)
                : AdminService.invalid(refused.message()));
      } else {
        group.propose(
            change,
            error ->
                refuse.accept(error.getCode() == PlacementError.Code.STALE ? waiting() : error),
            result -> outcome.complete(Optional.empty()));
      }
    });
    return outcome;
  }

  private static Optional<PlacementError> refusalOfRoot(
      ChangeNamespaceRequest request, ClusterImage image) {
    return request.hasRoot()
        ? NamespaceAuthRule.refusalToEnable(image).map(AdminService::invalid)
        : Optional.empty();
  }

  /** A client of such a port would reach {@code default}. */
  private Optional<PlacementError> portOfCluster(
      ChangeNamespaceRequest request, ClusterImage image) {
    int port = (request.hasCreate() ? request.getCreate() : request.getSet()).getPort();
    if (group.gateways().listensOn(port, System.nanoTime())) {
      return Optional.of(
          AdminService.invalid("a gateway listens on port " + port + ": choose another port"));
    }
    return Stream.concat(
            group.addresses().values().stream(),
            image.stores().values().stream()
                .flatMap(store -> Stream.of(store.clientAddress(), store.peerAddress())))
        .filter(address -> port != 0 && address.endsWith(":" + port))
        .findFirst()
        .map(address ->
            AdminService.invalid("the cluster already uses " + address + ": choose another port"));
  }

  private Optional<RegionInfo> regionAt(Bytes key) {
    return group.registry().regions(KeyRange.single(key), 1).stream().findFirst();
  }

  private boolean hasRegion(int id) {
    return regionAt(NamespaceKeys.prefix(id))
        .filter(region -> region.descriptor().range().equals(NamespaceKeys.range(id)))
        .isPresent();
  }

  /** Splits the region of a namespace off the end of the keyspace. */
  private PlacementError orderRegion(int id) {
    KeyRange keys = NamespaceKeys.range(id);
    Optional<RegionInfo> last = regionAt(keys.start());
    if (last.isEmpty() || last.get().leader().isEmpty()) {
      return waiting();
    }
    RegionDescriptor region = last.get().descriptor();
    boolean first = NamespaceKeys.of(region.range()) == NamespaceKeys.DEFAULT;
    if (first
        && (!region.range().isUnbounded()
            || region.range().start().compareTo(NamespaceKeys.RESERVED) >= 0)) {
      return AdminService.invalid("region " + region.id()
          + " begins or ends at a key that namespaces reserve: merge it with its neighbours first");
    }
    PlacementCommand.SplitRegion.Builder split = PlacementCommand.SplitRegion.newBuilder()
        .setRegionId(region.id().value())
        .setEpoch(Wire.epoch(region.epoch()))
        .setStartsNamespaces(true);
    Stream.of(keys.start(), keys.end())
        .filter(key -> key.compareTo(region.range().start()) > 0)
        .forEach(key -> split.addKeys(key.toByteString()));
    group
        .registry()
        .order(
            last.get().leader().get().store(),
            List.of(PlacementCommand.newBuilder().setSplit(split).build()));
    return waiting();
  }

  private static PlacementError waiting() {
    return PlacementErrors.of(
        PlacementError.Code.BUSY, "the region of the namespace is not split off yet; retry");
  }
}

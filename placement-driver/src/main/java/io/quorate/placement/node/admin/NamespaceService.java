package io.quorate.placement.node.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthLease;
import io.quorate.auth.Principal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ChangeNamespace;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.Envelopes;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.ChangeNamespaceResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListNamespacesRequest;
import io.quorate.proto.ListNamespacesResponse;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Serves the administration of namespaces. Runs on gRPC's threads; never blocks. */
public final class NamespaceService extends NamespaceAdminGrpc.NamespaceAdminImplBase {
  private static final Executor AFTER_AUTH_LEASE = CompletableFuture.delayedExecutor(
      AuthLease.ACK_AFTER.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

  private final PlacementGroup group;

  public NamespaceService(PlacementGroup group) {
    this.group = group;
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
                  .setGcSafePoint(image.floor())
                  .build()
              : info)
          .toList();
      group
          .usage(wanted)
          .ifPresentOrElse(
              found -> AdminService.respond(
                  out,
                  ListNamespacesResponse.newBuilder().addAllNamespaces(found).build()),
              () -> refuse.accept(group.notLeader()));
    });
  }

  @Override
  public void changeNamespace(
      ChangeNamespaceRequest request, StreamObserver<ChangeNamespaceResponse> out) {
    Consumer<PlacementError> refuse = error -> AdminService.respond(
        out, ChangeNamespaceResponse.newBuilder().setError(error).build());
    Runnable done = () -> AdminService.respond(out, ChangeNamespaceResponse.getDefaultInstance());
    confirmed(request.getEnvelope(), refuse, revision -> {
      ClusterImage image = group.image();
      int next = image.namespaces().table().lastId() + 1;
      ChangeNamespace change = new ChangeNamespace(
          request.toBuilder().clearEnvelope().build(), hasRegion(next) ? next + 1 : next, revision);
      Optional<PlacementError> clash = portOfCluster(request, image);
      if (image.featureLevel() < Protocol.NAMESPACES) {
        // Another member might not read the record. A cluster that has just started raises its
        // level within seconds.
        refuse.accept(PlacementErrors.of(
            PlacementError.Code.BUSY,
            "namespaces need feature level " + Protocol.NAMESPACES + ", the cluster has "
                + image.featureLevel() + ": upgrade all stores and placement drivers"));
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
            // No process admits a caller by the old record after the response.
            result -> AFTER_AUTH_LEASE.execute(done));
      }
    });
  }

  /** A client of such a port would reach {@code default}. */
  private Optional<PlacementError> portOfCluster(
      ChangeNamespaceRequest request, ClusterImage image) {
    int port = (request.hasCreate() ? request.getCreate() : request.getSet()).getPort();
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

  /** Splits the region of a namespace off the end of the keyspace. The caller's retry finds it, so PD keeps no state. */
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

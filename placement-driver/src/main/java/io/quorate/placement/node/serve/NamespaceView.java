package io.quorate.placement.node.serve;

import io.quorate.auth.PermissionChecker;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.HealthHost;
import io.quorate.proto.BlockingBarrier;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.LookupRegionsRequest;
import io.quorate.proto.LookupRegionsResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.PlacementError;
import io.quorate.proto.StoreHistory;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The regions and stores as the clients of one namespace see them. Created for one call.
 * Thread-safe.
 */
final class NamespaceView {
  private final PlacementGroup group;
  private final KeyMapping keys;
  private final boolean operator;
  private final Selection selection;

  /** Creates the view of the call that the current thread serves. */
  NamespaceView(PlacementGroup group) {
    this.selection = Selection.current();
    this.group = group;
    this.keys = new KeyMapping(selection.namespace());
    this.operator = isDefault() && group.isOperator(selection.caller());
  }

  private boolean isDefault() {
    return keys.namespace() == NamespaceKeys.DEFAULT;
  }

  LookupRegionsResponse lookup(LookupRegionsRequest request) {
    boolean all = operator && request.getAllNamespaces();
    LookupRegionsResponse found = switch (request.getByCase()) {
      case RANGE -> lookup(Wire.range(request.getRange()), request.getLimit(), all);
      case KEY -> lookup(KeyRange.single(Bytes.of(request.getKey())), request.getLimit(), all);
      case REGION_ID -> group.registry().lookup(new RegionId(request.getRegionId()));
      case BY_NOT_SET ->
        LookupRegionsResponse.newBuilder()
            .setError(PlacementErrors.of(
                PlacementError.Code.INVALID, "the lookup needs a range, a key or a region"))
            .build();
    };
    return all
        ? found
        : found.toBuilder()
            .clearRegions()
            .addAllRegions(visible(found.getRegionsList()))
            .build();
  }

  private LookupRegionsResponse lookup(KeyRange range, int limit, boolean all) {
    boolean mapped = !isDefault()
        || group.registry().regions(KeyRange.of(NamespaceKeys.RESERVED, Bytes.EMPTY), 2).stream()
            .anyMatch(region ->
                NamespaceKeys.ofKey(region.descriptor().range().end()) != NamespaceKeys.DEFAULT);
    return group.registry().lookup(mapped && !all ? keys.stored(range) : range, limit);
  }

  List<LocatedRegion> visible(List<LocatedRegion> regions) {
    Predicate<KeyRange> readable = readable();
    return regions.stream()
        .flatMap(located -> keys
            .visible(located.getRegion())
            .map(own -> within(readable, located.toBuilder().setRegion(own)))
            .stream())
        .toList();
  }

  private Predicate<KeyRange> readable() {
    if (operator || selection.isByOperator() || selection.caller().isSystem()) {
      return range -> true;
    }
    PermissionChecker rights =
        new PermissionChecker(group.image().in(keys.namespace()).auth());
    return range -> rights.refusalToRead(selection.caller(), range).isEmpty();
  }

  private static LocatedRegion within(Predicate<KeyRange> readable, LocatedRegion.Builder located) {
    KeyRange range = Wire.range(located.getRegion().getRange());
    // No permission covers the empty key.
    if (readable.test(
        range.start().isEmpty() ? KeyRange.of(Bytes.EMPTY.next(), range.end()) : range)) {
      return located.setEndHidden(isHidden(readable, range.end())).build();
    }
    return located
        .setRestricted(true)
        .setStartHidden(isHidden(readable, range.start()))
        .setEndHidden(isHidden(readable, range.end()))
        .clearApproximateBytes()
        .clearApproximateKeys()
        .clearTraffic()
        .clearCheck()
        .clearAppliedIndex()
        .build();
  }

  private static boolean isHidden(Predicate<KeyRange> readable, Bytes border) {
    return !border.isEmpty() && !readable.test(KeyRange.single(border));
  }

  /**
   * Adds the stores. Another namespace than {@code default} learns only what concerns its own
   * requests.
   */
  void list(
      List<StoreStatus> stores,
      List<MemberDisk> disks,
      HealthHost health,
      ListStoresResponse.Builder response) {
    health.describe(response, isDefault());
    stores.forEach(store -> response.addStores(
        store.hasStats() ? store.toBuilder().setStats(visible(store.getStats())).build() : store));
    if (isDefault()) {
      response.addAllMemberDisks(disks);
    }
    if (operator) {
      response.addAllOptionConflicts(group.settings().conflicts());
      group.capacity().ifPresent(response::setCapacity);
    }
    group
        .image()
        .namespaces()
        .table()
        .find(keys.namespace())
        .filter(info -> !isDefault() || NamespaceSizes.lowerQuota(info) > 0)
        .flatMap(info -> group.usage(List.of(info)))
        .ifPresent(own -> response.setNamespace(own.get(0)));
    group.image().namespaces().table().all().stream()
        .filter(info -> operator || info.getId() == keys.namespace())
        .filter(info -> InboundCopies.isClosed(info.getCopy()))
        .forEach(info -> response
            .addClosedNamespacesBuilder()
            .setId(info.getId())
            .setName(info.getName())
            .setCopy(info.getCopy()));
    health.silentArchives().stream()
        .filter(archive -> operator
            || (archive.getNamespaceId() == keys.namespace() && group.administers(selection)))
        .forEach(response::addSilentArchives);
    addBlockingBarriers(
        stores.stream().map(StoreStatus::getStats).anyMatch(NamespaceView::isShortOfSpace),
        response);
  }

  private void addBlockingBarriers(boolean diskIsShort, ListStoresResponse.Builder response) {
    ClusterImage image = group.image();
    image.namespaces().table().all().stream()
        .filter(info -> operator || info.getId() == keys.namespace())
        .filter(info -> (diskIsShort || info.getNoSpace()) && group.administers(selection))
        .flatMap(info -> blockingBarrier(info, image.in(info.getId())).stream())
        .forEach(response::addBlockingBarriers);
  }

  /** A copy that has not finished is reported as such. Its barrier must not be released. */
  private static Optional<BlockingBarrier> blockingBarrier(NamespaceInfo info, ClusterImage own) {
    return own.history().gcBarriers().values().stream()
        .filter(barrier -> barrier.revision() < own.marks().compacted())
        .filter(barrier -> !barrier.isOfInboundCopy() || !InboundCopies.isClosed(info.getCopy()))
        .min(Comparator.comparingLong(GcBarrier::revision))
        .map(barrier -> barrier.message(info));
  }

  private static boolean isShortOfSpace(StoreStats stats) {
    return stats.getOutOfSpace() || stats.getAvailableBytes() < 2 * stats.getReserveBytes();
  }

  private StoreStats.Builder visible(StoreStats stats) {
    return isDefault()
        ? stats.toBuilder().clearNamespaces().clearCounters()
        : StoreStats.newBuilder()
            .setOutOfSpace(stats.getOutOfSpace())
            .setHistory(StoreHistory.newBuilder()
                .setSettled(stats.getNamespaces().getSettledOrDefault(keys.namespace(), 0)));
  }
}

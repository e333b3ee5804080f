package io.quorate.region.serve.call;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.raft.LogException;
import io.quorate.region.storage.RegionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the errors that one region's replica returns. Thread-safe. */
public final class RegionErrorFactory {
  /**
   * Suggested delay before a retry. Long enough for queues to drain, short compared to an election.
   */
  private static final int RETRY_AFTER_MILLIS = 10;

  /** Maximum number of regions created by splits that are remembered to redirect late requests. */
  private static final int MAX_CHILDREN = 32;

  private final Supplier<RegionStore.EpochState> epochState;
  private final Supplier<Optional<Peer>> leader;

  /** Regions that the latest splits created, with their descriptors at the split, newest first. */
  private volatile List<RegionDescriptor> children = List.of();

  /** The region that this one was merged into; null before. */
  private volatile @Nullable RegionDescriptor mergedInto;

  public RegionErrorFactory(
      Supplier<RegionStore.EpochState> epochState, Supplier<Optional<Peer>> leader) {
    this.epochState = epochState;
    this.leader = leader;
  }

  /** Redirects requests for keys of these new regions from now on. */
  public void splitChildren(List<RegionDescriptor> regions) {
    children =
        Stream.concat(regions.stream(), children.stream()).limit(MAX_CHILDREN).toList();
  }

  /** Returns the remembered new regions, newest first. */
  public List<RegionDescriptor> splitChildren() {
    return children;
  }

  /** Stops redirecting requests for the range: a merge has returned it to this region. */
  public void onMerged(KeyRange range) {
    children = children.stream().filter(child -> !child.range().overlaps(range)).toList();
  }

  /** Redirects all requests to the region that this one was merged into. */
  public void ended(RegionDescriptor partOf) {
    mergedInto = partOf;
  }

  public RegionError notLeader() {
    Optional<Peer> hint = leader.get();
    return new RegionError.NotLeader(
        epochState.get().descriptor().id(),
        hint,
        hint.map(peer -> "this replica is not the leader; try " + peer)
            .orElse("this replica is not the leader and knows no leader"));
  }

  public RegionError busy(String reason) {
    return new RegionError.ServerBusy(RETRY_AFTER_MILLIS, reason);
  }

  public RegionError noOracle(String reason) {
    return new RegionError.Unavailable("the placement driver returned no revision: " + reason);
  }

  public RegionError unavailable(String reason) {
    return new RegionError.Unavailable(reason);
  }

  /**
   * Returns the error for a request that this region does not serve at all or at the moment. The
   * request was certainly not executed.
   */
  public RegionError epochMismatch() {
    RegionDescriptor partOf = mergedInto;
    if (partOf != null) {
      return new RegionError.EpochMismatch(
          List.of(partOf), "the region was merged into " + partOf.id());
    }
    RegionStore.EpochState here = epochState.get();
    if (here.frozen()) {
      return busy("the region is being merged into its left neighbour");
    }
    RegionDescriptor now = here.descriptor();
    List<RegionDescriptor> all = new ArrayList<>(children);
    all.add(now);
    return new RegionError.EpochMismatch(all, "the region epoch is now " + now.epoch());
  }

  public RegionError outOfRange() {
    RegionDescriptor now = epochState.get().descriptor();
    KeyRange range = now.range();
    return new RegionError.KeyOutOfRange(now, "the region contains only the range " + range);
  }

  /**
   * Returns the error for a failure of the log. An unknown outcome matters only for requests that
   * may write.
   */
  public RegionError of(LogException.Kind kind, String reason, boolean write) {
    return switch (kind) {
      case NOT_LEADER, STALE_TERM -> notLeader();
      case BUSY -> busy(reason);
      case REFUSED -> unavailable(reason);
      case INDETERMINATE -> write ? new RegionError.Indeterminate(reason) : unavailable(reason);
    };
  }
}

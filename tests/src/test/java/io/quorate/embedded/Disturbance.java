package io.quorate.embedded;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.region.command.Split;
import io.quorate.region.serve.RegionHost;
import io.quorate.store.StoreIds;
import io.quorate.store.StoreNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Splits regions of a cluster of three stores and transfers their leaders, like PD. Retries if the
 * leader has just changed.
 */
final class Disturbance {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final EmbeddedCluster cluster;

  Disturbance(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private Stream<StoreNode> stores() {
    return IntStream.rangeClosed(1, 3).mapToObj(cluster::store).flatMap(Optional::stream);
  }

  List<RegionHost> leaders() {
    return stores().flatMap(store -> Engines.of(store).led().stream()).toList();
  }

  RegionHost leaderOf(Bytes key) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .until(
            () -> leaders().stream()
                .filter(region -> region.descriptor().range().contains(key))
                .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Splits the region at the key. Returns when a region starts there. */
  void split(Bytes at) {
    Awaitility.await("split at " + at).atMost(TIMEOUT).until(() -> trySplit(at));
  }

  /**
   * Returns whether a region starts at the key. A leader rejects the split during a leader
   * transfer.
   */
  boolean trySplit(Bytes at) {
    RegionHost region = leaderOf(at);
    RegionDescriptor whole = region.descriptor();
    if (whole.range().start().equals(at)) {
      return true;
    }
    int replicas = whole.peers().size();
    long last = StoreIds.allocate(stores().findAny().orElseThrow(), replicas + 1);
    List<Long> replicaIds =
        LongStream.rangeClosed(1, replicas).mapToObj(i -> last - i).toList();
    Split.NewRegion newRegion = new Split.NewRegion(at, new RegionId(last), replicaIds);

    return done(region.split(new Split(whole.epoch(), List.of(newRegion))));
  }

  /** Transfers the leadership to another replica. Returns whether this succeeded. */
  boolean tryTransfer(RegionHost region, Random random) {
    List<Peer> others = region.descriptor().peers().stream()
        .filter(peer -> peer.replica() != region.selfReplica())
        .toList();
    return done(region.transferLeadership(others.get(random.nextInt(others.size()))));
  }

  /** Transfers the leadership of a random region. */
  boolean tryTransfer(Random random) {
    List<RegionHost> all = leaders();
    return !all.isEmpty() && tryTransfer(all.get(random.nextInt(all.size())), random);
  }

  private static boolean done(CompletableFuture<?> change) {
    return change
        .handle((done, failure) -> failure == null)
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}

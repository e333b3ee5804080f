package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.MovesLeft;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An estimate of the data that PD still has to move.
 *
 * @param time at the rate so far; empty until there is one
 */
public record MoveBacklog(long bytes, Optional<Duration> time) {
  public static final MoveBacklog NONE = new MoveBacklog(0, Optional.empty());

  public MovesLeft toWire() {
    MovesLeft.Builder left = MovesLeft.newBuilder().setBytes(bytes);
    time.ifPresent(known -> left.setMillis(Math.max(1, known.toMillis())));
    return left.build();
  }

  /**
   * Estimates the bytes of the moves that have no operator yet.
   *
   * @param next what the schedulers would start in one round without rate limits
   */
  public static long waitingBytes(ClusterView view, ScheduleConfig config, List<Operator> next) {
    List<Operator> moves = next.stream().filter(one -> one.idsWanted() > 0).toList();
    long planned = moves.stream()
        .mapToLong(one -> one.idsWanted() * one.region().approximateBytes())
        .sum();
    ClusterView after = view.with(moves);
    List<Operator> all = List.copyOf(after.busy().running().values());
    long repairs = all.stream().anyMatch(one -> one.kind() == Operator.Kind.REPLICA)
        ? missingBytes(after, config)
        : 0;
    // Repairs go to the emptiest stores, so they also balance.
    return planned + Math.max(repairs, unevenBytes(after, config, all));
  }

  /** Returns the bytes of the replicas that are missing, lost or to be drained. */
  private static long missingBytes(ClusterView view, ScheduleConfig config) {
    long wanted = Math.min(
        config.count(Setting.MAX_REPLICAS),
        view.stores().stream().filter(StoreView::keepsReplicas).count());
    long bytes = 0;
    for (int i = 0; i < view.regionCount(); i++) {
      RegionInfo region = view.region(i);
      long missing = wanted;
      for (Peer peer : region.descriptor().peers()) {
        missing -= view.store(peer.store()).filter(StoreView::keepsReplicas).isPresent() ? 1 : 0;
      }
      Operator operator = view.busy().running().get(region.descriptor().id());
      if (operator != null) {
        missing -= operator.copiesFrom(0).stream()
            .filter(add -> region.descriptor().peerOn(add.store()).isEmpty())
            .count();
      }
      bytes += Math.max(0, missing) * region.approximateBytes();
    }
    return bytes;
  }

  /**
   * One round plans only a part of a large imbalance. Returns what the stores that it balances
   * would still lack of their mean size, beyond the difference that PD leaves.
   */
  private static long unevenBytes(
      ClusterView view, ScheduleConfig config, List<Operator> operators) {
    Set<StoreId> balanced = new HashSet<>();
    long bytes = 0;
    long countedBytes = 0;
    for (Operator operator : operators) {
      if (operator.by().equals(BalanceRegions.NAME)) {
        bytes += operator.region().approximateBytes();
        countedBytes += ClusterView.size(operator.region());
        for (Step step : operator.steps()) {
          if (step instanceof Step.AddLearner add) {
            balanced.add(add.store());
          } else if (step instanceof Step.Remove remove) {
            balanced.add(remove.peer().store());
          }
        }
      }
    }
    List<Long> sizes = balanced.stream()
        .flatMap(id -> view.store(id).stream())
        .map(store -> store.tally().bytes())
        .toList();
    double enough = sizes.stream().mapToLong(size -> size).average().orElse(0)
        - 2 * BalanceRegions.tolerance(view, config);
    double lacking =
        sizes.stream().mapToDouble(size -> Math.max(0, enough - size)).sum();
    // The sizes of the stores count an almost empty region with more than its bytes.
    return (long) (lacking * bytes / Math.max(1, countedBytes));
  }
}

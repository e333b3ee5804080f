package io.quorate.placement.schedule;

import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.CapacityAdvice;
import io.quorate.proto.CapacityAdvice.Verdict;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Says whether a further store would help. Pure.
 *
 * @param stores as PD's leader lists them
 * @param regions is called only if a store is saturated
 */
public record CapacityRule(
    List<StoreStatus> stores, Supplier<List<RegionInfo>> regions, ScheduleConfig config) {
  /** Share of all requests from which one region decides the rate of the cluster. */
  private static final double DOMINANT = 0.5;

  /** Keys a second below which clients cannot be the cause of a saturation. */
  private static final double IDLE_KEYS = 10;

  public CapacityRule {
    stores = stores.stream()
        .filter(store -> store.getStore().getState() == StoreState.UP && store.hasStats())
        .toList();
  }

  /** Returns nothing while the stores suffice. */
  public Optional<CapacityAdvice> advice() {
    return bySpace().or(this::byLoad);
  }

  private Optional<CapacityAdvice> bySpace() {
    double high = config.ratio(Setting.HIGH_SPACE_RATIO);
    return !stores.isEmpty()
            && stores.stream()
                .map(StoreStatus::getStats)
                .allMatch(stats -> isFilledByData(stats, high))
        ? helps(String.format(Locale.ROOT, "all disks are over %.0f %% full", 100 * high))
        : Optional.empty();
  }

  /** A further store frees nothing of what other programs have written. */
  private static boolean isFilledByData(StoreStats stats, double share) {
    long occupied = stats.getCapacityBytes() - stats.getAvailableBytes();
    return occupied > share * (double) stats.getCapacityBytes()
        && 2 * stats.getUsedBytes() >= occupied;
  }

  private Optional<CapacityAdvice> byLoad() {
    List<StoreStatus> saturated =
        stores.stream().filter(store -> of(store).isSaturated()).toList();
    List<RegionInfo> all = saturated.isEmpty() ? List.of() : regions.get();
    double total = all.stream().mapToDouble(region -> region.load().requests()).sum();
    if (total < IDLE_KEYS) {
      return Optional.empty();
    }
    String cause = names(saturated) + (saturated.size() == 1 ? " is" : " are") + " saturated";
    Optional<RegionInfo> hot = all.stream()
        .filter(region -> region.load().requests() > DOMINANT * total
            && region.load().samples() > 1
            && region.load().splitKey().isEmpty())
        .filter(region -> saturated.stream()
            .anyMatch(store -> region
                .descriptor()
                .peerOn(new StoreId(store.getStore().getStoreId()))
                .isPresent()))
        .findFirst();
    if (hot.isPresent()) {
      return advice(
          Verdict.HOT_KEY,
          cause + ", but a further store would not help: most requests go to one key of region "
              + hot.get().descriptor().id()
              + ", or to keys that ascend. Spread them over more keys");
    }
    List<StoreStatus> spare = stores.stream()
        .filter(other -> saturated.stream().anyMatch(store -> of(store).isRelievedBy(of(other))))
        .toList();
    return spare.isEmpty()
        ? helps(cause + ", and no store has capacity to spare")
        : advice(
            Verdict.BALANCING,
            cause + ", but a further store would not help yet: " + names(spare)
                + " can take more load, which PD moves if that gains anything");
  }

  private Optional<CapacityAdvice> helps(String cause) {
    int replicas = config.count(Setting.MAX_REPLICAS);
    return advice(
        Verdict.ADD_A_STORE,
        cause
            + (stores.size() < replicas
                ? ". Each of the first " + replicas
                    + " stores holds all data, so further stores help from a total of "
                    + (replicas + 1)
                : ": a further store on another machine would help"));
  }

  private static Optional<CapacityAdvice> advice(Verdict verdict, String text) {
    return Optional.of(
        CapacityAdvice.newBuilder().setVerdict(verdict).setText(text).build());
  }

  private static Saturation of(StoreStatus store) {
    return Saturation.of(store.getStats());
  }

  private static String names(List<StoreStatus> some) {
    return some.size() > 3
        ? some.size() + " stores"
        : some.stream()
            .map(store -> "store " + store.getStore().getStoreId())
            .collect(Collectors.joining(" and "));
  }
}

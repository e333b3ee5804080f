package io.quorate.placement.schedule;

import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how fast replicas are added to and removed from each store, with one token bucket for each direction.
 * store-limit-add-peer and store-limit-remove-peer are the rates. A single operator may overdraw a bucket; the next
 * ones wait. Not thread-safe; part of the {@link OperatorController}.
 */
final class StoreQuota {
  /** Capacity of a bucket in seconds of its rate, at least one replica. */
  private static final double BURST_SECONDS = 10;

  private static final class Bucket {
    private double tokens;
    private long filledNanos;
  }

  private final ScheduleConfig scheduleConfig;
  private final Map<StoreId, Bucket> add = new HashMap<>();
  private final Map<StoreId, Bucket> remove = new HashMap<>();

  StoreQuota(ScheduleConfig scheduleConfig) {
    this.scheduleConfig = scheduleConfig;
  }

  StoreView.Quota left(StoreId store, long nowNanos) {
    return new StoreView.Quota(
        bucket(add, Setting.STORE_LIMIT_ADD_PEER, store, nowNanos).tokens,
        bucket(remove, Setting.STORE_LIMIT_REMOVE_PEER, store, nowNanos).tokens);
  }

  void takeAdd(StoreId store, double cost, long nowNanos) {
    bucket(add, Setting.STORE_LIMIT_ADD_PEER, store, nowNanos).tokens -= cost;
  }

  void takeRemove(StoreId store, double cost, long nowNanos) {
    bucket(remove, Setting.STORE_LIMIT_REMOVE_PEER, store, nowNanos).tokens -= cost;
  }

  private Bucket bucket(Map<StoreId, Bucket> of, Setting setting, StoreId store, long nowNanos) {
    double perMinute = scheduleConfig.ratio(setting);
    double most = perMinute == 0 ? 0 : Math.max(1, perMinute / 60 * BURST_SECONDS);
    Bucket bucket = of.computeIfAbsent(store, any -> {
      Bucket full = new Bucket();
      full.tokens = most;
      full.filledNanos = nowNanos;
      return full;
    });
    double arrived = perMinute / 60 * ((nowNanos - bucket.filledNanos) / 1e9);
    bucket.tokens = Math.min(most, bucket.tokens + arrived);
    bucket.filledNanos = nowNanos;
    return bucket;
  }
}

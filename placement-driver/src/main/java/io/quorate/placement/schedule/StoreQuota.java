package io.quorate.placement.schedule;

import io.quorate.concurrent.TokenBucket;
import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how fast replicas are added to and removed from each store, with one token bucket for each
 * direction. store-limit-add-peer and store-limit-remove-peer are the rates. A single operator may
 * overdraw a bucket; the next ones wait. Not thread-safe; part of the {@link OperatorController}.
 */
final class StoreQuota {
  /** Capacity of a bucket in seconds of its rate, at least one replica. */
  private static final double BURST_SECONDS = 10;

  private ScheduleConfig scheduleConfig;
  private final Map<StoreId, TokenBucket> add = new HashMap<>();
  private final Map<StoreId, TokenBucket> remove = new HashMap<>();

  StoreQuota(ScheduleConfig scheduleConfig) {
    this.scheduleConfig = scheduleConfig;
  }

  void configure(ScheduleConfig changed) {
    scheduleConfig = changed;
  }

  StoreView.Quota left(StoreId store, long nowNanos) {
    return new StoreView.Quota(
        bucket(add, Setting.STORE_LIMIT_ADD_PEER, store, nowNanos).available(nowNanos),
        bucket(remove, Setting.STORE_LIMIT_REMOVE_PEER, store, nowNanos).available(nowNanos));
  }

  void takeAdd(StoreId store, double cost, long nowNanos) {
    bucket(add, Setting.STORE_LIMIT_ADD_PEER, store, nowNanos).take(cost, nowNanos);
  }

  void takeRemove(StoreId store, double cost, long nowNanos) {
    bucket(remove, Setting.STORE_LIMIT_REMOVE_PEER, store, nowNanos).take(cost, nowNanos);
  }

  private TokenBucket bucket(
      Map<StoreId, TokenBucket> of, Setting setting, StoreId store, long nowNanos) {
    double perMinute = scheduleConfig.ratio(setting);
    double most = perMinute == 0 ? 0 : Math.max(1, perMinute / 60 * BURST_SECONDS);
    TokenBucket bucket = of.computeIfAbsent(store, any -> new TokenBucket(perMinute / 60, most));
    bucket.setRate(perMinute / 60, most, nowNanos);
    return bucket;
  }
}

package io.quorate.client;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a change of a number. Start from {@link #DEFAULT}, with which a time to live starts
 * again. Immutable.
 */
@Api
public final class NumberOptions {
  public static final NumberOptions DEFAULT = new NumberOptions(false, 0);

  private final boolean keepDeadline;
  private final long ttlMillis;

  private NumberOptions(boolean keepDeadline, long ttlMillis) {
    this.keepDeadline = keepDeadline;
    this.ttlMillis = ttlMillis;
  }

  /** Returns options with which a key that exists keeps its deadline. */
  public NumberOptions keepingDeadline() {
    return new NumberOptions(true, ttlMillis);
  }

  /** Same as {@link #keepingDeadline}, and a new key receives this time to live. */
  public NumberOptions withTtlIfNew(Duration ttl) {
    return new NumberOptions(true, PutOptions.DEFAULT.withTtl(ttl).ttlMillis());
  }

  public boolean keepDeadline() {
    return keepDeadline;
  }

  /** Returns the time to live of a new key; 0 for none. */
  public long ttlMillis() {
    return ttlMillis;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NumberOptions that
        && keepDeadline == that.keepDeadline
        && ttlMillis == that.ttlMillis;
  }

  @Override
  public int hashCode() {
    return Objects.hash(keepDeadline, ttlMillis);
  }

  @Override
  public String toString() {
    return "NumberOptions[keepDeadline=" + keepDeadline + ", ttlMillis=" + ttlMillis + "]";
  }
}

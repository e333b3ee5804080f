package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.Protocol;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of a put request. Start from {@link #DEFAULT} and change what is needed.
 *
 * @param lease id of the lease to attach; 0 detaches the current one
 * @param previous whether to return the replaced version
 * @param ignoreValue whether to keep the current value; the key must exist and the given value must be empty
 * @param ignoreLease whether to keep the current lease or time to live; the key must exist and {@code lease} must be 0
 * @param timeout of the whole request; absent: the client's request timeout
 * @param ttlMillis time to live of the key; 0 removes the current one
 * @param keepDeadline whether a key that exists keeps its lease or deadline, so that {@code ttlMillis} applies only to a new key
 */
@Api
public record PutOptions(
    long lease,
    boolean previous,
    boolean ignoreValue,
    boolean ignoreLease,
    Optional<Duration> timeout,
    long ttlMillis,
    boolean keepDeadline) {
  public static final PutOptions DEFAULT = new PutOptions(0, false, false, false, Optional.empty());

  /** Creates options that start the time to live again. */
  public PutOptions(
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease,
      Optional<Duration> timeout,
      long ttlMillis) {
    this(lease, previous, ignoreValue, ignoreLease, timeout, ttlMillis, false);
  }

  /** Creates options without a time to live. */
  public PutOptions(
      long lease,
      boolean previous,
      boolean ignoreValue,
      boolean ignoreLease,
      Optional<Duration> timeout) {
    this(lease, previous, ignoreValue, ignoreLease, timeout, 0);
  }

  /**
   * Returns options with which the key is deleted after this time, unless it is written again. A key has either a lease
   * or a time to live.
   *
   * @param ttl positive and at most 100 years; rounded up to milliseconds
   */
  public PutOptions withTtl(Duration ttl) {
    if (ttl.isNegative()
        || ttl.isZero()
        || ttl.compareTo(Duration.ofMillis(Protocol.MAX_KEY_TTL_MILLIS)) > 0) {
      throw new IllegalArgumentException(
          "a time to live must be positive and at most 100 years: " + ttl);
    }
    return new PutOptions(
        lease,
        previous,
        ignoreValue,
        ignoreLease,
        timeout,
        ttl.plusNanos(999_999).toMillis(),
        keepDeadline);
  }

  /** Returns options with which a key that exists keeps its lease, its deadline, or that it has neither. Needs feature level 8. */
  public PutOptions keepingDeadline() {
    return new PutOptions(lease, previous, ignoreValue, ignoreLease, timeout, ttlMillis, true);
  }

  /** Same as {@link #keepingDeadline}, and a new key receives this time to live. */
  public PutOptions withTtlIfNew(Duration ttl) {
    return withTtl(ttl).keepingDeadline();
  }

  public PutOptions withLease(long id) {
    return new PutOptions(id, previous, ignoreValue, ignoreLease, timeout, ttlMillis, keepDeadline);
  }

  public PutOptions withPrevious() {
    return new PutOptions(lease, true, ignoreValue, ignoreLease, timeout, ttlMillis, keepDeadline);
  }

  public PutOptions ignoringValue() {
    return new PutOptions(lease, previous, true, ignoreLease, timeout, ttlMillis, keepDeadline);
  }

  public PutOptions ignoringLease() {
    return new PutOptions(lease, previous, ignoreValue, true, timeout, ttlMillis, keepDeadline);
  }

  public PutOptions withTimeout(Duration whole) {
    return new PutOptions(
        lease, previous, ignoreValue, ignoreLease, Optional.of(whole), ttlMillis, keepDeadline);
  }
}

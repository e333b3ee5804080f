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
 * @param ignoreValue whether to keep the current value; the key must exist and the given value must
 *     be empty
 * @param ignoreLease whether to keep the current lease or time to live; {@code lease} must be 0,
 *     and without {@code ttlMillis} the key must exist
 * @param timeout of the whole request; absent: the client's request timeout
 * @param ttlMillis time to live of the key; 0 removes the current one. With {@code ignoreLease} it
 *     applies only to a new key, and {@link Long#MAX_VALUE} lets that key live for ever
 */
@Api
public record PutOptions(
    long lease,
    boolean previous,
    boolean ignoreValue,
    boolean ignoreLease,
    Optional<Duration> timeout,
    long ttlMillis) {
  public static final PutOptions DEFAULT = new PutOptions(0, false, false, false, Optional.empty());

  private static final long FOR_EVER = Long.MAX_VALUE;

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
   * Returns options with which the key is deleted after this time, unless it is written again. A
   * key has either a lease or a time to live.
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
        ttl.plusNanos(999_999).toMillis());
  }

  /**
   * Returns options with which a key that exists keeps its lease, its deadline, or that it has
   * neither.
   */
  public PutOptions keepingDeadline() {
    return new PutOptions(
        lease, previous, ignoreValue, true, timeout, ttlMillis == 0 ? FOR_EVER : ttlMillis);
  }

  /** Same as {@link #keepingDeadline}, and a new key receives this time to live. */
  public PutOptions withTtlIfNew(Duration ttl) {
    return withTtl(ttl).keepingDeadline();
  }

  /**
   * Returns whether a key that exists keeps its lease or deadline, and any other key is created.
   */
  public boolean keepDeadline() {
    return ignoreLease && ttlMillis != 0;
  }

  /** Returns whether the put is refused if the key does not exist. */
  public boolean requiresKey() {
    return ignoreValue || (ignoreLease && !keepDeadline());
  }

  /** Returns the time to live of a key that the put creates; 0 for none. */
  public long newKeyTtlMillis() {
    return ignoreLease && ttlMillis == FOR_EVER ? 0 : ttlMillis;
  }

  public PutOptions withLease(long id) {
    return new PutOptions(id, previous, ignoreValue, ignoreLease, timeout, ttlMillis);
  }

  public PutOptions withPrevious() {
    return new PutOptions(lease, true, ignoreValue, ignoreLease, timeout, ttlMillis);
  }

  public PutOptions ignoringValue() {
    return new PutOptions(lease, previous, true, ignoreLease, timeout, ttlMillis);
  }

  public PutOptions ignoringLease() {
    return new PutOptions(lease, previous, ignoreValue, true, timeout, ttlMillis);
  }

  public PutOptions withTimeout(Duration whole) {
    return new PutOptions(lease, previous, ignoreValue, ignoreLease, Optional.of(whole), ttlMillis);
  }
}

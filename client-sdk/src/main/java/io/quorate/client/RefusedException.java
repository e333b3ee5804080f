package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;

/**
 * The request was rejected because of the data or a limit. Nothing was written, and a retry will
 * fail again.
 */
@Api
public final class RefusedException extends QuorateException {
  private final transient Refusal refusal;

  /** Creates the exception, for example in a test double. */
  public RefusedException(RefusalCode code, String message) {
    this(code, message, 0);
  }

  /** Creates the exception with the oldest readable revision. */
  public RefusedException(RefusalCode code, String message, long compacted) {
    this(
        message,
        Refusal.newBuilder()
            .setCode(code)
            .setMessage(message)
            .setCompacted(compacted)
            .setTooLarge(false)
            .build());
  }

  private RefusedException(String message, Refusal refusal) {
    super(message);
    this.refusal = refusal;
  }

  private RefusedException(RefusedException original) {
    super(original);
    this.refusal = original.refusal;
  }

  /** Returns the exception for a lease that does not exist, with etcd's message. */
  public static RefusedException leaseNotFound() {
    return new RefusedException(
        RefusalCode.LEASE_NOT_FOUND, "etcdserver: requested lease not found");
  }

  /** Converts a refusal from a store. */
  public static RefusedException of(Refusal refusal) {
    String message =
        refusal.getMessage().isEmpty() ? refusal.getCode().name() : refusal.getMessage();
    return new RefusedException(message, refusal);
  }

  /** Returns the reason of the refusal. */
  public RefusalCode code() {
    return refusal.getCode();
  }

  /**
   * Returns whether the request was refused only because it concerns too many keys, or because its
   * response would be too large. It may succeed in parts. Stores of earlier releases do not say
   * this; every {@code INVALID_ARGUMENT} from them counts.
   */
  public boolean isTooLarge() {
    return code() == RefusalCode.INVALID_ARGUMENT
        && (!refusal.hasTooLarge() || refusal.getTooLarge());
  }

  /** Returns the oldest readable revision for {@code COMPACTED}; otherwise 0. */
  public long compacted() {
    return refusal.getCompacted();
  }

  /**
   * Returns the complete refusal from the store.
   *
   * @hidden
   */
  public Refusal refusal() {
    return refusal;
  }

  @Override
  RefusedException copy() {
    return new RefusedException(this);
  }
}

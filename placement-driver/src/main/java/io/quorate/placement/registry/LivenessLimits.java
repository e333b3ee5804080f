package io.quorate.placement.registry;

import io.quorate.model.StoreDescriptor;
import java.time.Duration;

/**
 * Time without heartbeats after which the state of a store changes.
 *
 * @param disconnectedAfter the store counts as unavailable
 * @param downAfter the replicas of the store are replaced; greater than {@code disconnectedAfter}
 */
public record LivenessLimits(Duration disconnectedAfter, Duration downAfter) {
  public LivenessLimits {
    if (disconnectedAfter.isNegative()
        || disconnectedAfter.isZero()
        || downAfter.compareTo(disconnectedAfter) <= 0) {
      throw new IllegalArgumentException("a store must be disconnected (" + disconnectedAfter
          + ") before it is down (" + downAfter + ")");
    }
  }

  public static LivenessLimits defaults() {
    return new LivenessLimits(Duration.ofSeconds(10), Duration.ofMinutes(30));
  }

  /**
   * Returns the state of a store. For a store in service it depends on the last heartbeat; an
   * administrative state does not.
   */
  public StoreDescriptor.State judge(StoreDescriptor.State recorded, Duration silence) {
    return recorded == StoreDescriptor.State.UP ? judge(silence) : recorded;
  }

  /** Returns the state that follows only from the time without heartbeats. */
  public StoreDescriptor.State judge(Duration silence) {
    if (silence.compareTo(downAfter) >= 0) {
      return StoreDescriptor.State.DOWN;
    }
    return silence.compareTo(disconnectedAfter) >= 0
        ? StoreDescriptor.State.DISCONNECTED
        : StoreDescriptor.State.UP;
  }
}

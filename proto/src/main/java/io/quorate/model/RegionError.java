package io.quorate.model;

import io.quorate.api.Api;
import java.util.List;
import java.util.Optional;

/**
 * Errors of routing and availability. They contain no information about the data. All except
 * {@link Indeterminate} guarantee that the request had no effect.
 */
@Api
public sealed interface RegionError {
  /** Describes in one line what failed and what the caller can do. */
  String message();

  /** Returns whether a write that failed with this error may still take effect. */
  default boolean mayHaveHappened() {
    return false;
  }

  record NotLeader(RegionId region, Optional<Peer> leader, String message) implements RegionError {}

  /**
   * The region no longer covers the requested range, or has another epoch. Contains the regions
   * that now cover the range.
   */
  record EpochMismatch(List<RegionDescriptor> current, String message) implements RegionError {
    public EpochMismatch {
      current = List.copyOf(current);
    }
  }

  record RegionNotFound(RegionId region, String message) implements RegionError {}

  record KeyOutOfRange(RegionDescriptor current, String message) implements RegionError {}

  /** A bounded queue is full. The request can be retried later. */
  record ServerBusy(int retryAfterMillis, String message) implements RegionError {}

  record Unavailable(String message) implements RegionError {}

  /** The write was proposed, but its outcome is unknown. It may take effect now, later or never. */
  record Indeterminate(String message) implements RegionError {
    @Override
    public boolean mayHaveHappened() {
      return true;
    }
  }

  /** The envelope names another cluster, store, incarnation or protocol version. */
  record Misdirected(String message) implements RegionError {}

  /** The deadline passed before the request was proposed or read. */
  record DeadlineExceeded(String message) implements RegionError {}
}

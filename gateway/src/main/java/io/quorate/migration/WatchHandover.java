package io.quorate.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows a forwarded watch stream, and decides when it can end after the cut-over. Not
 * thread-safe.
 *
 * <p>A client continues a watch after the last revision that it received. For a quiet watch that
 * revision is old, and the new cluster has no history there. So the stream ends with a progress
 * notification. Before 3.4.25 and 3.5.8, etcd responds to a progress request even while a watcher
 * catches up, which it does every 100 ms. Therefore several requests in a row must be answered
 * without an event between them.
 */
final class WatchHandover {
  /** Time between two calls of {@link #tick}. */
  static final Duration INTERVAL = Duration.ofMillis(150);

  static final byte[] PROGRESS_REQUEST = WatchRequest.newBuilder()
      .setProgressRequest(WatchProgressRequest.getDefaultInstance())
      .build()
      .toByteArray();

  private static final int QUIET_ROUNDS = 4;
  private static final int MAX_ROUNDS = 40;

  /** Watch id of a response to all watchers of a stream. */
  private static final long ALL_WATCHERS = -1;

  /** Revision of the last event of each watcher; 0 if it had none. */
  private final Map<Long, Long> positions = new HashMap<>();

  private long lastRevision;
  private @Nullable WatchResponse progress;
  private int quietRounds;
  private int rounds;

  /** What the stream does next. */
  enum Step {
    REQUEST_PROGRESS,
    /** Sends {@link #notification} to the client and ends. */
    NOTIFY,
    END
  }

  /**
   * Starts the handover. The old cluster takes no writes any more.
   *
   * @param last last revision of the old cluster
   * @param compacted first revision from which the new cluster can be watched
   * @return false if every watcher can continue there, so that the stream can end at once
   */
  boolean start(long last, long compacted) {
    lastRevision = last;
    return positions.values().stream().anyMatch(position -> position < compacted);
  }

  boolean isStarted() {
    return lastRevision > 0;
  }

  /** Takes a response of the old cluster. Returns whether it is for the client. */
  boolean receive(byte[] message) {
    WatchResponse response;
    try {
      response = WatchResponse.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      rounds = MAX_ROUNDS;
      return true;
    }
    if (response.getWatchId() == ALL_WATCHERS
        && !response.getCreated()
        && !response.getCanceled()) {
      progress =
          isStarted() && response.getHeader().getRevision() >= lastRevision ? response : null;
      return !isStarted();
    }
    if (response.getCanceled()) {
      positions.remove(response.getWatchId());
    } else if (response.getCreated()) {
      positions.put(response.getWatchId(), 0L);
    } else if (response.getEventsCount() > 0 && !response.getFragment()) {
      positions.put(
          response.getWatchId(),
          response.getEvents(response.getEventsCount() - 1).getKv().getModRevision());
    }
    progress = null;
    quietRounds = 0;
    return true;
  }

  /** Ends a round. */
  Step tick() {
    if (rounds++ >= MAX_ROUNDS) {
      return Step.END;
    }
    if (progress != null && ++quietRounds == QUIET_ROUNDS) {
      return Step.NOTIFY;
    }
    progress = null;
    return Step.REQUEST_PROGRESS;
  }

  /**
   * Returns the last message for the client. It names the revision after the old cluster's last
   * one, which the new cluster skips: older clients continue at the revision of a notification, and
   * would receive its events twice.
   */
  byte[] notification() {
    WatchResponse.Builder last = Objects.requireNonNull(progress).toBuilder();
    last.getHeaderBuilder().setRevision(lastRevision + 1);
    return last.build().toByteArray();
  }
}

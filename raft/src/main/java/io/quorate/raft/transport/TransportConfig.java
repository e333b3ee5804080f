package io.quorate.raft.transport;

import io.quorate.api.Api;
import java.time.Duration;

/**
 * Limits of the transport.
 *
 * @param frameBytes a frame takes no further message beyond this size; 16 KiB to 16 MiB
 * @param queuedBytes messages waiting for one stream, beyond which calls fail at once
 * @param queuedMessages likewise, counted
 * @param callsPerStore requests without answer to one store, beyond which calls fail at once
 * @param tick interval at which a busy host checks timeouts; 1 to 100 ms, of which at least 50 ms
 *     are used
 * @param firstReconnect pause after the second failed connect; the first retry is immediate
 * @param lastReconnect the pause doubles up to this
 * @param silence a stream that owes answers and brought nothing for so long is closed; 1 s to 10
 *     min
 * @param earlyVotes asks for votes kept, over all groups, that came before the replica they are
 *     for; more are refused
 * @param earlyVotePatience minimum time for which such a request is kept. A host keeps it for half
 *     of the election timeout if that is longer
 * @param totalQueuedBytes messages waiting for all streams together; beyond it only a stream for
 *     which none waits takes one
 */
@Api
public record TransportConfig(
    int frameBytes,
    long queuedBytes,
    int queuedMessages,
    int callsPerStore,
    Duration tick,
    Duration firstReconnect,
    Duration lastReconnect,
    Duration silence,
    int earlyVotes,
    Duration earlyVotePatience,
    long totalQueuedBytes) {
  private static final Duration SILENCE_MIN = Duration.ofSeconds(1);
  private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

  public TransportConfig {
    if (frameBytes < 16 << 10 || frameBytes > 16 << 20) {
      throw new IllegalArgumentException("frameBytes must be 16 KiB to 16 MiB: " + frameBytes);
    }
    if (queuedBytes < frameBytes
        || totalQueuedBytes < queuedBytes
        || queuedMessages < 1
        || callsPerStore < 1) {
      throw new IllegalArgumentException("transport queues are too small: " + queuedBytes
          + " bytes, " + queuedMessages + " messages, " + callsPerStore + " calls");
    }
    checkSilence(silence);
    if (tick.toMillis() < 1 || tick.toMillis() > 100) {
      throw new IllegalArgumentException("tick must be 1 to 100 ms: " + tick);
    }
    if (earlyVotes < 0 || earlyVotePatience.isNegative()) {
      throw new IllegalArgumentException(
          "invalid early vote limits: " + earlyVotes + " votes for " + earlyVotePatience);
    }
    if (firstReconnect.toMillis() < 1 || lastReconnect.compareTo(firstReconnect) < 0) {
      throw new IllegalArgumentException(
          "reconnect delays must ascend: " + firstReconnect + " to " + lastReconnect);
    }
  }

  /** With one limit for each stream and for all of them. */
  public TransportConfig(
      int frameBytes,
      long queuedBytes,
      int queuedMessages,
      int callsPerStore,
      Duration tick,
      Duration firstReconnect,
      Duration lastReconnect,
      Duration silence,
      int earlyVotes,
      Duration earlyVoteTimeout) {
    this(
        frameBytes,
        queuedBytes,
        queuedMessages,
        callsPerStore,
        tick,
        firstReconnect,
        lastReconnect,
        silence,
        earlyVotes,
        earlyVoteTimeout,
        queuedBytes);
  }

  /**
   * Rejects a limit for {@link #silence} that is out of bounds.
   *
   * @throws IllegalArgumentException naming the option
   */
  public static void checkSilence(Duration limit) {
    if (limit.compareTo(SILENCE_MIN) < 0 || limit.compareTo(SILENCE_MAX) > 0) {
      throw new IllegalArgumentException(
          "--raft-keepalive-timeout must be 1 s to 10 min, not " + limit.toMillis() + " ms");
    }
  }

  public static TransportConfig defaults() {
    return new TransportConfig(
        1 << 20,
        64L << 20,
        65_536,
        65_536,
        Duration.ofMillis(10),
        Duration.ofMillis(50),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        4_096,
        Duration.ofMillis(500));
  }

  public TransportConfig withQueued(long bytes, int messages) {
    return with(frameBytes, bytes, messages, silence, Math.max(bytes, totalQueuedBytes));
  }

  /**
   * Half of the bytes may wait for one stream, so that a slow store does not keep messages from
   * others.
   */
  public TransportConfig withTotalQueuedBytes(long bytes) {
    long total = Math.max(2L * frameBytes, bytes);
    return with(frameBytes, total / 2, queuedMessages, silence, total);
  }

  public TransportConfig withFrameBytes(int bytes) {
    return with(bytes, queuedBytes, queuedMessages, silence, totalQueuedBytes);
  }

  public TransportConfig withSilence(Duration limit) {
    return with(frameBytes, queuedBytes, queuedMessages, limit, totalQueuedBytes);
  }

  private TransportConfig with(
      int frame, long queued, int messages, Duration silent, long totalQueued) {
    return new TransportConfig(
        frame,
        queued,
        messages,
        callsPerStore,
        tick,
        firstReconnect,
        lastReconnect,
        silent,
        earlyVotes,
        earlyVotePatience,
        totalQueued);
  }
}

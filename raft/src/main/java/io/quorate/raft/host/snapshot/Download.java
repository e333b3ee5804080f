package io.quorate.raft.host.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.raft.transport.SnapshotFetching;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The progress of one snapshot download, over all its connections. Callers pass the time in
 * nanoseconds. Thread-safe.
 */
final class Download {
  /** Covers a short gap, and the next connection. */
  private static final long MIN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_MILLIS = 200;

  private final SnapshotAddress address;
  private final long index;
  private final long startedAt;
  private final SnapshotFetching fetching = new SnapshotFetching();
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private volatile String cancelReason = "";

  @GuardedBy("this")
  private long storedBytes;

  @GuardedBy("this")
  private long storedAt;

  @GuardedBy("this")
  private boolean storing;

  /** The first request of another leader since the last piece. */
  @GuardedBy("this")
  private OptionalLong otherLeaderSince = OptionalLong.empty();

  Download(SnapshotAddress address, long index, long now) {
    this.address = address;
    this.index = index;
    this.startedAt = now;
    this.storedAt = now;
  }

  SnapshotAddress address() {
    return address;
  }

  long index() {
    return index;
  }

  SnapshotFetching fetching() {
    return fetching;
  }

  /**
   * Records that a piece has arrived. The wait for this store's disk is no silence of the sender.
   */
  synchronized void onPiece() {
    storing = true;
  }

  /** Records the bytes that are stored after that piece. */
  synchronized void onStored(long stored, long now) {
    storing = false;
    otherLeaderSince = OptionalLong.empty();
    if (stored > storedBytes) {
      storedBytes = stored;
      storedAt = now;
    }
  }

  synchronized long storedBytes() {
    return storedBytes;
  }

  synchronized long nanosWithoutProgress(long now) {
    return now - storedAt;
  }

  /**
   * Records that a leader other than the sender waits. Returns whether the sender has been silent
   * for longer than it would take to download the same bytes from that leader.
   */
  synchronized boolean onOtherLeader(long now) {
    long since = otherLeaderSince.orElse(now);
    otherLeaderSince = OptionalLong.of(since);
    return !storing
        && (storedBytes == 0 || now - since > Math.max(MIN_WAIT_NANOS, storedAt - startedAt));
  }

  /** Has no effect on a download that is complete. */
  void cancel(String reason) {
    cancelReason = reason;
    cancelled.countDown();
    fetching.cancel();
  }

  /** @throws IllegalStateException with the reason if the download is cancelled */
  void requireActive() {
    if (cancelled.getCount() == 0) {
      throw new IllegalStateException(cancelReason);
    }
  }

  /** Waits before the next connection, and fails like {@link #requireActive}. */
  void awaitRetry() throws InterruptedException {
    if (cancelled.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
      requireActive();
    }
  }
}

package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.quorate.raft.GroupId;
import io.quorate.raft.host.RangeSnapshots;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Downloads one range snapshot for jraft, on the thread that joins it. It never fails with EIO,
 * since jraft would treat this as a disk error and stop the replica permanently.
 */
final class RangeCopier extends SnapshotCopier {
  private static final Logger LOG = LoggerFactory.getLogger(RangeCopier.class);

  private final GroupId group;
  private final Download download;
  private final RangeSnapshotTransfer exchange;
  private final RangeSnapshots ranges;
  private final AtomicReference<String> lastFailure;

  private volatile @Nullable SnapshotReader reader;

  /** @param lastFailure shared by the downloads of a group */
  RangeCopier(
      GroupId group,
      Download download,
      RangeSnapshotTransfer exchange,
      RangeSnapshots ranges,
      AtomicReference<String> lastFailure) {
    this.lastFailure = lastFailure;
    this.group = group;
    this.download = download;
    this.exchange = exchange;
    this.ranges = ranges;
  }

  @Override
  public void start() {}

  @Override
  public void join() throws InterruptedException {

    try {
      reader = exchange.fetch(group, download, ranges);
    } catch (RuntimeException e) {
      // Report a temporary error in every case, so that the leader retries.
      String cause = String.valueOf(e.getMessage());
      // The leader retries several times a second.
      LOG.atLevel(cause.equals(lastFailure.getAndSet(cause)) ? Level.DEBUG : Level.INFO)
          .log("receiving a snapshot failed: group={} cause={}", group, cause);
      setError(RaftError.EAGAIN, "%s", e.getMessage());
    }
  }

  /** Does nothing: jraft calls it at each loss of the leader. The {@link InstallGate} cancels. */
  @Override
  public void cancel() {}

  @Override
  public @Nullable SnapshotReader getReader() {
    return reader;
  }

  @Override
  public void close() {}
}

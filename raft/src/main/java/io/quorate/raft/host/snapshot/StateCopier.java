package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import io.quorate.raft.GroupId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the state of a small state machine from the leader's store for jraft. It runs on the
 * thread that joins it; another thread may cancel it. It never fails with EIO, since jraft would
 * treat this as a disk error and stop the replica permanently.
 */
final class StateCopier extends SnapshotCopier {
  private static final Logger LOG = LoggerFactory.getLogger(StateCopier.class);

  private final GroupId group;
  private final String uri;
  private final StateSnapshotTransfer exchange;
  private final Function<StateSnapshotTransfer.Whole, SnapshotReader> keep;
  private volatile boolean cancelled;
  private volatile @Nullable SnapshotReader reader;

  StateCopier(
      GroupId group,
      String uri,
      StateSnapshotTransfer exchange,
      Function<StateSnapshotTransfer.Whole, SnapshotReader> keep) {
    this.group = group;
    this.uri = uri;
    this.exchange = exchange;
    this.keep = keep;
  }

  @Override
  public void start() {}

  @Override
  public void join() throws InterruptedException {
    if (reader != null || !isOk()) {
      return;
    }
    try {
      StateSnapshotTransfer.Whole whole = exchange.fetch(uri, group.value(), () -> cancelled);
      reader = keep.apply(whole);
      LOG.info(
          "state received: group={} bytes={} index={} from={}",
          group,
          whole.state().length(),
          whole.meta().getLastIncludedIndex(),
          uri);
    } catch (IllegalStateException e) {
      LOG.warn("receiving the state failed: group={} cause={}", group, e.getMessage());
      setError(RaftError.EAGAIN, "%s", e.getMessage());
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
  }

  @Override
  public @Nullable SnapshotReader getReader() {
    return reader;
  }

  @Override
  public void close() {}
}

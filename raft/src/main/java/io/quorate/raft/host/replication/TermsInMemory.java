package io.quorate.raft.host.replication;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.raft.storage.SharedLogStorage;

/**
 * The log of a node, whose terms come from memory. jraft would read a whole entry to learn its
 * term, at each vote and each heartbeat. Thread-safe.
 */
public final class TermsInMemory extends ForwardingLogManager {
  public TermsInMemory(LogManager log) {
    super(log);
  }

  @Override
  public long getTerm(long index) {
    return SharedLogStorage.withoutData(() -> super.getTerm(index));
  }

  @Override
  public LogId getLastLogId(boolean isFlush) {
    // With a flush, this thread may run the log's stage. That path reads no entry.
    return isFlush
        ? super.getLastLogId(true)
        : SharedLogStorage.withoutData(() -> super.getLastLogId(false));
  }
}

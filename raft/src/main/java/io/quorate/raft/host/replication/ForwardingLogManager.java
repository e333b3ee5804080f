package io.quorate.raft.host.replication;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Forwards every call to another log manager. */
abstract class ForwardingLogManager implements LogManager {
  private final LogManager log;

  ForwardingLogManager(LogManager log) {
    this.log = log;
  }

  @Override
  public boolean init(LogManagerOptions options) {
    return log.init(options);
  }

  @Override
  public void shutdown() {
    log.shutdown();
  }

  @Override
  public void join() throws InterruptedException {
    log.join();
  }

  @Override
  public void describe(Printer out) {
    log.describe(out);
  }

  @Override
  public void addLastLogIndexListener(LastLogIndexListener listener) {
    log.addLastLogIndexListener(listener);
  }

  @Override
  public void removeLastLogIndexListener(LastLogIndexListener listener) {
    log.removeLastLogIndexListener(listener);
  }

  @Override
  public boolean hasAvailableCapacityToAppendEntries(int entries) {
    return log.hasAvailableCapacityToAppendEntries(entries);
  }

  @Override
  public void appendEntries(List<LogEntry> entries, StableClosure done) {
    log.appendEntries(entries, done);
  }

  @Override
  public void setSnapshot(SnapshotMeta meta) {
    log.setSnapshot(meta);
  }

  @Override
  public void clearBufferedLogs() {
    log.clearBufferedLogs();
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    return log.getEntry(index);
  }

  @Override
  public long getTerm(long index) {
    return log.getTerm(index);
  }

  @Override
  public long getFirstLogIndex() {
    return log.getFirstLogIndex();
  }

  @Override
  public long getLastLogIndex() {
    return log.getLastLogIndex();
  }

  @Override
  public long getLastLogIndex(boolean flush) {
    return log.getLastLogIndex(flush);
  }

  @Override
  public LogId getLastLogId(boolean flush) {
    return log.getLastLogId(flush);
  }

  @Override
  public ConfigurationEntry getConfiguration(long index) {
    return log.getConfiguration(index);
  }

  @Override
  public ConfigurationEntry checkAndSetConfiguration(ConfigurationEntry current) {
    return log.checkAndSetConfiguration(current);
  }

  @Override
  public long wait(long lastIndex, NewLogCallback callback, Object argument) {
    return log.wait(lastIndex, callback, argument);
  }

  @Override
  public boolean removeWaiter(long id) {
    return log.removeWaiter(id);
  }

  @Override
  public void setAppliedId(LogId applied) {
    log.setAppliedId(applied);
  }

  @Override
  public Status checkConsistency() {
    return log.checkConsistency();
  }
}

package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leaders' requests away from jraft while a replica downloads and installs a range
 * snapshot, and decides when the download is given up (docs/protocols/replicas.md). A leader that
 * saw the replica's old log would insist on a snapshot of its own. Thread-safe.
 */
public final class InstallGate {
  private final LongPredicate refusesConnections;
  private volatile @Nullable Download running;

  @GuardedBy("this")
  private boolean stopped;

  /** @param refusesConnections tests a store, whose process has then probably ended */
  InstallGate(LongPredicate refusesConnections) {
    this.refusesConnections = refusesConnections;
  }

  /**
   * Closes the gate behind an offer. Returns the action that opens it again, to be run when jraft
   * has responded; empty if the offer must be refused.
   */
  public synchronized Optional<Runnable> admit(InstallSnapshotRequest offer, long nowNanos) {
    SnapshotAddress address = SnapshotAddress.parse(offer.getUri());
    long index = offer.getMeta().getLastIncludedIndex();
    Download before = running;
    if (before != null && address.number() != 0 && index > before.index()) {
      before.cancel("the leader offers a newer snapshot");
    }
    if (stopped || !admitsAppend(address.store(), nowNanos)) {
      return Optional.empty();
    }
    Download download = new Download(address, index, nowNanos);
    running = download;
    return Optional.of(() -> open(download));
  }

  private synchronized void open(Download ended) {
    if (ended.equals(running)) {
      running = null;
    }
  }

  /** Returns whether jraft may see an AppendEntries request of the leader on this store. */
  public boolean admitsAppend(long leader, long nowNanos) {
    Download download = running;
    if (download == null) {
      return true;
    }
    long sender = download.address().store();
    if (leader != sender && (download.onOtherLeader(nowNanos) || refusesConnections.test(sender))) {
      download.cancel("store " + sender + " sends nothing, and store " + leader + " leads");
    }
    return false;
  }

  public boolean isClosed() {
    return running != null;
  }

  /** Returns the bytes that have arrived; 0 without a download. */
  public long storedBytes() {
    Download download = running;
    return download == null ? 0 : download.storedBytes();
  }

  /** Returns the download of the admitted offer. */
  Download download() {
    return Objects.requireNonNull(running, "no offer was admitted");
  }

  /** Cancels the download, and refuses all later offers. */
  public synchronized void stop() {
    stopped = true;
    Optional.ofNullable(running).ifPresent(download -> download.cancel("the replica is stopping"));
  }

  /** Cancels the running download, unless it comes from the store of this leader. */
  public void cancelUnlessFrom(Optional<Long> leader) {
    Optional.ofNullable(running)
        .filter(download -> !leader.equals(Optional.of(download.address().store())))
        .ifPresent(download ->
            download.cancel("its sender no longer leads, and the group may be recovered"));
  }
}

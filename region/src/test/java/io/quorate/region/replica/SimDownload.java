package io.quorate.region.replica;

import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.TestStore;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.WriteBatch;

/** The download of one snapshot, chunk by chunk. Not thread-safe. */
final class SimDownload {
  private final MoveCluster cluster;
  private final SimReplica from;
  private final SimReplica to;
  private final RangeSnapshot pinned;
  private final ChunkedSnapshots.Receiver receiver;
  private ChunkedSnapshots.Source source;
  private boolean complete;
  private boolean closed;

  private SimDownload(MoveCluster cluster, SimReplica from, RangeSnapshot pinned, SimReplica to) {
    this.cluster = cluster;
    this.from = from;
    this.to = to;
    this.pinned = pinned;
    this.source = TestStore.smallChunks(pinned);
    this.receiver = to.machine.receive(cluster.newDirectory(), pinned.description());
  }

  /** Returns empty if the receiver refuses the snapshot. */
  static Optional<SimDownload> begin(
      MoveCluster cluster, SimReplica from, RangeSnapshot pinned, SimReplica to) {
    Optional<String> refusal = to.machine.refusal(pinned.description());
    if (refusal.isPresent()) {
      cluster.record(MoveEvent.SNAPSHOT_REFUSED, to + ": " + refusal.get());
      to.machine.abandon();
      return Optional.empty();
    }
    return Optional.of(new SimDownload(cluster, from, pinned, to));
  }

  boolean isComplete() {
    return complete;
  }

  /**
   * Transfers the few chunks of one connection. The next one continues at the cursor. Returns false
   * if the download has failed.
   */
  boolean step() {
    if (!from.offers(pinned) || cluster.fault(0.08)) {
      cluster.record(from.offers(pinned) ? MoveEvent.DOWNLOAD_BROKEN : MoveEvent.SENDER_LOST, to);
      cancel();
      return false;
    }
    for (int chunks = 1 + cluster.random.nextInt(6); chunks > 0 && !complete; chunks--) {
      source.next().ifPresentOrElse(receiver::accept, () -> {
        receiver.finish();
        close();
        complete = true;
      });
    }
    if (!complete) {
      cluster.record(MoveEvent.DOWNLOAD_RESUMED, to);
      source = TestStore.smallChunksAfter(pinned, receiver.cursor());
    }
    return true;
  }

  void install(Consumer<WriteBatch> raftState) throws IOException {
    receiver.install(pinned.index(), pinned.term(), raftState);
  }

  void cancel() {
    close();
    to.machine.abandon();
  }

  void close() {
    if (!closed) {
      closed = true;
      receiver.close();
    }
  }
}

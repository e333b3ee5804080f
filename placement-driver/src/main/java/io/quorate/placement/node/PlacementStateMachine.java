package io.quorate.placement.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.model.Protocol;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RecordRevisionTime;
import io.quorate.placement.cluster.RenewGcBarrier;
import io.quorate.placement.cluster.ReplayResult;
import io.quorate.placement.cluster.UpdateServers;
import io.quorate.raft.LogEntry;
import io.quorate.raft.SnapshotHooks;
import io.quorate.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the records of PD's log to the {@link ClusterImage}. The group's apply thread changes the
 * state; every thread may read it.
 *
 * @hidden
 */
@Internal
public final class PlacementStateMachine implements StateMachine<ProposalResult>, SnapshotHooks {
  /** Receives events on the apply thread. Implementations must be fast. */
  public interface Listener {
    void onLeading(long term);

    void onLeadershipLost(long term);

    /** Stores, regions or the cluster's identity changed. */
    void onImage();

    void onFailure(String reason);
  }

  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile LongConsumer recordLevel = level -> {};

  @GuardedBy("this")
  private @Nullable Listener listener;
  /** Term in which this member was reported as the leader; 0 if none. */
  @GuardedBy("this")
  private long leading;

  /** Sets what stores each new feature level before it takes effect. Precedes the first entry. */
  void recordLevelsBy(LongConsumer directory) {
    recordLevel = directory;
  }

  /** Sets the listener and reports the current state to it. */
  public synchronized void attach(Listener attached) {
    listener = attached;
    if (leading > 0) {
      attached.onLeading(leading);
    }
    attached.onImage();
  }

  public ClusterImage image() {
    return image;
  }

  @Override
  public long appliedIndex() {
    return 0;
  }

  @Override
  public List<ProposalResult> apply(List<LogEntry> entries) {
    ClusterImage before = image;
    ClusterImage now = before;
    List<ProposalResult> proposalResults = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      ReplayResult replayResult = now.with(PlacementCodec.decode(entry.data()));
      now = admitLevel(now, replayResult.image());
      proposalResults.add(replayResult.proposalResult());
    }
    publish(before, now);
    return proposalResults;
  }

  /** A member must not continue at a level whose records it may be unable to read. */
  private ClusterImage admitLevel(ClusterImage before, ClusterImage now) {
    long level = now.featureLevel();
    if (level != before.featureLevel()) {
      recordLevel.accept(level);
      if (level > Protocol.FEATURE_LEVEL_MAX) {
        throw new IllegalStateException("the cluster has feature level " + level
            + ", this PD supports " + Protocol.FEATURE_LEVEL_MAX
            + ": start it with the version that the others run");
      }
    }
    return now;
  }

  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  private void publish(ClusterImage before, ClusterImage now) {
    image = now;
    boolean reported = before.stores() == now.stores()
        && before.regions() == now.regions()
        && before.clusterId() == now.clusterId()
        && before.featureLevel() == now.featureLevel();
    if (!reported) {
      synchronized (this) {
        if (listener != null) {
          listener.onImage();
        }
      }
    }
  }

  @Override
  public boolean isRoutine(LogEntry entry) {
    PlacementRecord record = PlacementCodec.decode(entry.data());
    return record instanceof UpdateServers
        || record instanceof RecordRevisionTime
        || record instanceof RenewGcBarrier;
  }

  @Override
  public void save(OutputStream out) throws IOException {
    out.write(PlacementCodec.encodeImage(image));
  }

  @Override
  public void load(InputStream in) throws IOException {
    publish(image, admitLevel(image, PlacementCodec.decodeImage(in.readAllBytes())));
  }

  @Override
  public synchronized void onLeading(long term) {
    leading = term;
    if (listener != null) {
      listener.onLeading(term);
    }
  }

  @Override
  public synchronized void onLeadershipLost(long term) {
    if (leading <= term) {
      leading = 0;
    }
    if (listener != null) {
      listener.onLeadershipLost(term);
    }
  }

  @Override
  public synchronized void onFailure(String reason) {
    if (listener != null) {
      listener.onFailure(reason);
    }
  }
}

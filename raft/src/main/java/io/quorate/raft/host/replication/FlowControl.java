package io.quorate.raft.host.replication;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.transport.SendWindow;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Makes the replicators of a node respect the send windows of their followers' stores. jraft alone
 * limits only the number of requests, to 256 for each follower of each group.
 */
public final class FlowControl {
  private FlowControl() {}

  /**
   * Installs the flow control. Must be called after the node's init, under its lock.
   *
   * @param sent receives each entry that a replicator reads for its follower; must not block
   */
  public static void install(
      NodeImpl node, Function<PeerId, SendWindow> windows, BiConsumer<PeerId, LogEntry> sent) {
    ReplicatorGroup replicators = JraftFields.parts(node).replicators();
    JraftFields.setReplicatorOptions(
        replicators,
        new WindowedOptions(JraftFields.replicatorOptions(replicators), windows, sent));
    if (node.isLeader()) {
      // A sole voter is elected during its init, and has started replicators for its learners.
      for (PeerId learner : node.getCurrentConf().getLearners()) {
        replicators.stopReplicator(learner);
        replicators.addReplicator(learner, ReplicatorType.Learner);
      }
    }
  }

  /**
   * jraft copies the group's options for each new replicator, and then sets the follower in the
   * copy.
   */
  private static final class WindowedOptions extends ReplicatorOptions {
    private final Function<PeerId, SendWindow> windows;
    private final BiConsumer<PeerId, LogEntry> sent;

    WindowedOptions(
        ReplicatorOptions from,
        Function<PeerId, SendWindow> windows,
        BiConsumer<PeerId, LogEntry> sent) {
      super(
          from.getReplicatorType(),
          from.getDynamicHeartBeatTimeoutMs(),
          from.getElectionTimeoutMs(),
          from.getGroupId(),
          from.getServerId(),
          from.getPeerId(),
          from.getLogManager(),
          from.getBallotBox(),
          from.getNode(),
          from.getTerm(),
          from.getSnapshotStorage(),
          from.getRaftRpcService(),
          null);
      setTimerManager(from.getTimerManager());
      this.windows = windows;
      this.sent = sent;
    }

    @Override
    public ReplicatorOptions copy() {
      return new WindowedOptions(this, windows, sent);
    }

    @Override
    public void setPeerId(PeerId follower) {
      super.setPeerId(follower);
      setLogManager(new WindowedLog(
          getLogManager(),
          windows.apply(follower),
          entry -> sent.accept(follower, entry),
          "group=" + getGroupId() + " follower=" + follower));
    }
  }
}

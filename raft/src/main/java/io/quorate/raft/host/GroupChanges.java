package io.quorate.raft.host;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import io.quorate.concurrent.Futures;
import io.quorate.raft.LogException;
import io.quorate.raft.LogException.Kind;
import io.quorate.raft.Membership;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.timer.HostTimers;
import io.quorate.raft.jraft.JraftFields;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Changes the membership of one group through jraft, one change at a time. Thread-safe; never
 * blocks.
 */
final class GroupChanges {
  private static final long NUDGE_MILLIS = 300;

  private final Group group;
  private final GroupNode node;
  private final Executor waiting;
  private final HostTimers timers;

  GroupChanges(Group group, Executor waiting, HostTimers timers) {
    this.group = group;
    this.node = group.node();
    this.waiting = waiting;
    this.timers = timers;
  }

  CompletableFuture<Membership> begin(MembershipChange change) {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    PeerId peer = group.peers().toPeer(change.replica());
    // jraft refuses a second change too, but only after a promotion has stopped the replicator that
    // the first one waits for.
    if (!group.followers().beginChange()) {
      return CompletableFuture.failedFuture(
          new LogException(Kind.BUSY, "another membership change is in progress"));
    }
    group.listener().beforeAppend();
    group.sleep().wake();
    waiting.execute(() -> {
      try {
        switch (change.kind()) {
          case ADD_LEARNER -> add(change.replica(), peer, ended);
          case PROMOTE -> promote(change.replica(), peer, ended);
          case REMOVE -> remove(change.replica(), peer, ended);
        }
      } catch (IllegalStateException | IllegalArgumentException e) {
        // The group has stopped, or its current membership does not allow the change.
        ended.completeExceptionally(new LogException(Kind.REFUSED, String.valueOf(e.getMessage())));
      } catch (RuntimeException e) {
        // Catch all exceptions: otherwise the group would count as changing forever.
        ended.completeExceptionally(new LogException(Kind.INDETERMINATE, String.valueOf(e)));
      }
    });
    return ended
        .thenCompose(this::applied)
        .whenComplete((members, e) -> group.followers().endChange());
  }

  /** Completes the change after it is applied on this replica, so that callers can rely on it. */
  private CompletableFuture<Membership> applied(Status status) {
    CompletableFuture<Membership> changed = new CompletableFuture<>();
    if (status.isOk()) {
      group.whenApplied(reached -> {
        if (reached) {
          changed.complete(group.membership());
        } else {
          changed.completeExceptionally(new LogException(
              Kind.INDETERMINATE, "the replica stopped during the membership change"));
        }
      });
    } else {
      changed.completeExceptionally(JraftStatusMapper.ofChange(status));
    }
    return changed;
  }

  private void add(ReplicaId replica, PeerId peer, CompletableFuture<Status> ended) {
    Membership now = group.membership();
    if (now.learners().contains(replica) || now.voters().contains(replica)) {
      ended.complete(Status.OK());
    } else {
      node.addLearners(List.of(peer), ended::complete);
    }
  }

  /**
   * Promotes a learner in a single change, so that no replica ever sees a membership without it.
   * jraft's own methods need two changes, because a joint configuration may not contain the replica
   * on both sides. Here the old side omits the learner, which has no vote there.
   */
  private void promote(ReplicaId replica, PeerId peer, CompletableFuture<Status> ended) {
    Membership now = group.membership();
    if (now.voters().contains(replica)) {
      ended.complete(Status.OK());
      return;
    }
    if (!now.learners().contains(replica)) {
      throw new IllegalArgumentException(replica + " is not a learner of " + now);
    }
    Futures.onComplete(ended, (status, failure) -> group.followers().replicateTo(peer));
    group.followers().promote(peer, () -> {
      Configuration before = node.getCurrentConf();
      before.removeLearner(peer);
      Configuration next = before.copy();
      next.addPeer(peer);
      JraftFields.registerChange(node, before, next, ended::complete);
    });
    nudge(ended);
  }

  /**
   * Appends empty entries until the change is complete. jraft checks whether a new peer has caught
   * up only when that peer acknowledges an append. It starts these checks only after it has sent
   * the first append. If the acknowledgement arrives earlier and nothing else is written, jraft
   * would wait forever (ConfigurationCtx.addNewPeers, Replicator.notifyOnCaughtUp).
   */
  private void nudge(CompletableFuture<Status> ended) {
    timers.later(NUDGE_MILLIS, () -> {
      long term = group.leadership().leadingTerm();
      if (!ended.isDone()
          && term > 0
          && node.tryApply(new Task(LogEntry.EMPTY_DATA, status -> {}, term))) {
        nudge(ended);
      }
    });
  }

  private void remove(ReplicaId replica, PeerId peer, CompletableFuture<Status> ended) {
    Membership now = group.membership();
    if (now.learners().contains(replica)) {
      node.removeLearners(List.of(peer), ended::complete);
    } else if (now.voters().contains(replica)) {
      node.removePeer(peer, ended::complete);
    } else {
      ended.complete(Status.OK());
    }
  }
}

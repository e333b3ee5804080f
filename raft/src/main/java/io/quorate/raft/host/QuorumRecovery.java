package io.quorate.raft.host;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.api.Internal;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.timer.HostTimers;
import io.quorate.raft.jraft.JraftFields;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a group that permanently lost the majority of its replicas. Only an administrator may
 * decide this, since entries that only the lost replicas had are lost.
 *
 * <p>One entry carries the new members and data for the state machine ({@link RecoveryEntry}). The
 * most up-to-date replica appends it, and the new members elect that replica, which commits the
 * entry. After a crash the election continues with the same entry.
 *
 * <p>Thread-safe. The methods that inspect the log may read it from disk.
 *
 * @hidden
 */
@Internal
public final class QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumRecovery.class);
  private static final long CHECK_MILLIS = 100;
  private static final int CHECKS_MAX = 100;
  private static final int SEARCHED_ENTRIES_MAX = 1_000;

  private final Map<Long, Group> groups;
  private final Executor waiting;
  private final HostTimers timers;

  QuorumRecovery(Map<Long, Group> groups, Executor waiting, HostTimers timers) {
    this.groups = groups;
    this.waiting = waiting;
    this.timers = timers;
  }

  /**
   * Returns the end of this replica's log. Empty if no replica of the group is running on this
   * host, or if it never received data.
   */
  public Optional<LogEnd> logEnd(GroupId id) {
    Group group = groups.get(id.value());
    if (group == null || !group.ready() || !group.hasBase() || group.ended().isPresent()) {
      return Optional.empty();
    }
    LogManager entries = JraftFields.log(group.node());
    long last = entries.getLastLogIndex();
    return Optional.of(new LogEnd(entries.getTerm(last), last, group.appliedIndex()));
  }

  /**
   * Searches the last 1,000 entries that are not applied yet, from the end of the log. A replica
   * without a leader does not know which entries are committed, so after a crash it may have
   * applied much less than it had before.
   *
   * @param match returns a result for the data of an entry, or empty to continue the search
   */
  public <T> Optional<T> findLastUnapplied(GroupId id, Function<byte[], Optional<T>> match) {
    Group group = groups.get(id.value());
    if (group == null || !group.ready()) {
      return Optional.empty();
    }
    LogManager entries = JraftFields.log(group.node());
    long last = entries.getLastLogIndex();
    for (long index = last;
        index > Math.max(group.appliedIndex(), last - SEARCHED_ENTRIES_MAX);
        index--) {
      LogEntry entry = entries.getEntry(index);
      if (entry != null
          && entry.getType() == EntryType.ENTRY_TYPE_DATA
          && entry.getData().hasRemaining()) {
        byte[] data = new byte[entry.getData().remaining()];
        entry.getData().duplicate().get(data);
        Optional<T> found = match.apply(data);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Makes the given voters the only members of the group, and this host's replica their leader.
   * Call it on one replica only: the one with the most up-to-date log. It has no effect while that
   * replica follows a leader, so repeat it until the group is recovered.
   *
   * @param voters that survived, this host's replica among them
   * @param first is applied together with the new members
   *     ({@link io.quorate.raft.StateMachine#onRecovered}), then again as a separate entry:
   *     replicas of earlier versions ignore it in the first one. Applying it twice must have no
   *     further effect
   */
  public void recover(GroupId id, List<ReplicaId> voters, byte[] first) {
    waiting.execute(() -> {
      Group group = groups.get(id.value());
      if (group == null || !group.ready()) {
        return;
      }
      if (group.leadership().leadingTerm() > 0) {
        // An earlier version wrote two entries, and may have crashed between them.
        if (Set.copyOf(group.membership().voters()).equals(Set.copyOf(voters))) {
          appendWhenLeading(group, first, 0);
        }
        return;
      }
      // jraft names a leader whose process is gone until the election timeout.
      if (group
          .leadership()
          .leader()
          .filter(leader -> !group.elections().suspects(leader))
          .isPresent()) {
        LOG.info(
            "recovery skipped, the group has a leader: group={} leader={}",
            id,
            group.leadership().leader());
        return;
      }
      Configuration members = new Configuration();
      voters.forEach(voter -> members.addPeer(group.peers().toPeer(voter)));
      Optional<String> refusal = RecoveryEntry.append(group, members, first);
      LOG.warn(
          "group members replaced by surviving replicas: group={} members={} refusal={}",
          id,
          voters,
          refusal.orElse("none"));
      if (refusal.isEmpty()) {
        group.elections().campaign();
        appendWhenLeading(group, first, CHECKS_MAX);
      }
    });
  }

  private void appendWhenLeading(Group group, byte[] first, int checks) {
    long term = group.leadership().leadingTerm();
    if (term > 0) {
      Task task = new Task();
      task.setData(ByteBuffer.wrap(first));
      task.setExpectedTerm(term);
      group.node().apply(task);
    } else if (checks > 0 && group.ended().isEmpty()) {
      timers.later(CHECK_MILLIS, () -> appendWhenLeading(group, first, checks - 1));
    }
  }
}

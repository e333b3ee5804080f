package io.quorate.raft.host;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.quorate.model.Bytes;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.LogException;
import io.quorate.raft.LogException.Kind;
import io.quorate.raft.Membership;
import io.quorate.raft.StateMachine;
import io.quorate.raft.host.snapshot.RangeReader;
import io.quorate.raft.host.snapshot.StateReader;
import io.quorate.raft.host.snapshot.StateWriter;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.storage.CommitIndexFile;
import io.quorate.raft.storage.SnapshotMetadata;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes jraft's committed entries to a state machine in batches, and the results to the proposers.
 * The group's apply stage calls it, one call at a time.
 */
final class GroupMachine<R> implements com.alipay.sofa.jraft.StateMachine {
  /** Receives events of the apply stage. */
  interface Events {
    void leading(long term);

    /**
     * The entries from this index on are applied next. Membership changes before it must be
     * reported first.
     */
    void applying(long index);

    /** Called before the proposals of these entries are completed. */
    void applied(List<LogEntry> entries);

    /** Returns the term in which this replica was the leader; 0 if it was not. */
    long notLeading();

    /** The leadership has ended, although this replica has not given it up. */
    void onDeposed();

    void following(LeaderChangeContext context);

    /** Called after the state machine was told that it leads, and after {@link #following}. */
    void onLeaderKnown();

    void onLeaderUnknown();

    void failed(String reason);

    /** Replaces the state with the received snapshot. */
    SnapshotMetadata install(RangeReader fetched) throws Exception;

    /** Discards the received snapshot, and records only its position in the log. */
    SnapshotMetadata skip(RangeReader fetched) throws Exception;

    /** The log is about to be truncated. */
    void truncating();

    /** The state was replaced with the snapshot's. */
    void loaded(SnapshotMetadata snapshot);
  }

  private static final Logger LOG = LoggerFactory.getLogger(GroupMachine.class);
  private static final Set<RaftError> DEPOSED = EnumSet.of(
      RaftError.ERAFTTIMEDOUT,
      RaftError.EHIGHERTERMREQUEST,
      RaftError.EHIGHERTERMRESPONSE,
      RaftError.ENEWLEADER);

  /** First byte of a saved state. An empty state is the initial state of a seeded group. */
  private static final int STATE_FORMAT = 1;

  private final GroupId group;
  private final StateMachine<R> machine;
  private final Snapshots snapshots;
  private final RaftConfig config;
  private final Events events;
  private final RaftMetrics metrics;
  /** The state machine has already persisted the entries up to this index. */
  private final long skipUpTo;

  private boolean broken;

  /** Null before the start. */
  private volatile @Nullable CommitIndexFile commits;

  /** The entries of the next {@link #onApply}, if they were prepared for a shared write. */
  private @Nullable PreparedApply<R> prepared;
  /** Description of an unreadable log record. Written by the thread that found it. */
  private volatile @Nullable String corruption;

  GroupMachine(
      GroupId group,
      StateMachine<R> machine,
      Snapshots snapshots,
      RaftConfig config,
      Events events,
      RaftMetrics metrics) {
    this.metrics = metrics;
    this.group = group;
    this.machine = machine;
    this.snapshots = snapshots;
    this.config = config;
    this.events = events;
    this.skipUpTo = machine.appliedIndex();
  }

  /**
   * Starts to record commits in the file, and replays what it has from before a crash. A state
   * machine that is rebuilt at each start waits for a leader, and only {@link HistoryCheck} uses
   * its record.
   */
  void recoverWith(CommitIndexFile file, JraftFields.Parts parts) {
    CommitIndexFile.Committed recorded = file.read(group);
    commits = file;
    if (snapshots instanceof Snapshots.SelfPersisted) {
      CommitReplay.start(parts, recorded, skipUpTo);
    }
  }

  /** Called before the effects of the batch can become visible. */
  private void recordCommit(List<LogEntry> batch) {
    CommitIndexFile file = commits;
    for (int i = batch.size() - 1; file != null && i >= 0; i--) {
      LogEntry last = batch.get(i);
      if (!(snapshots instanceof Snapshots.SmallState state && state.hooks().isRoutine(last))) {
        file.onCommitted(group, last.index(), last.term());
        return;
      }
    }
  }

  /** Returns whether the state machine can share its writes with other groups. */
  boolean sharesWrites() {
    return machine instanceof BatchingStateMachine;
  }

  /**
   * Evaluates the entries that jraft delivers next, from {@code first} to {@code last} inclusive.
   * Returns null unless {@link #onApply} would pass all of them to the state machine as one batch.
   */
  @Nullable
  PreparedApply<R> prepare(LogManager entries, long first, long last) {
    if (broken
        || first <= skipUpTo
        || first > last
        || !(machine instanceof BatchingStateMachine<R> batching)) {
      return null;
    }
    long startedAt = System.nanoTime();
    List<LogEntry> batch = new ArrayList<>();
    int bytes = 0;
    for (long index = first; index <= last; index++) {
      com.alipay.sofa.jraft.entity.LogEntry entry = entries.getEntry(index);
      if (isFull(batch, bytes)
          || entry == null
          || entry.getType() != EntryType.ENTRY_TYPE_DATA
          || !entry.getData().hasRemaining()) {
        return null;
      }
      byte[] data = copy(entry.getData());
      bytes += data.length;
      batch.add(new LogEntry(index, entry.getId().getTerm(), Bytes.wrap(data)));
    }
    events.applying(first);
    recordCommit(batch);
    prepared = batching
        .prepare(batch)
        .map(done -> new PreparedApply<>(done, last, startedAt))
        .orElse(null);
    return prepared;
  }

  private boolean isFull(List<LogEntry> batch, int bytes) {
    return batch.size() >= config.maxApplyEntries() || bytes >= config.maxApplyBytes();
  }

  @Override
  public void onApply(Iterator entries) {
    List<LogEntry> batch = new ArrayList<>();
    List<@Nullable Proposal<R>> proposals = new ArrayList<>();
    int bytes = 0;
    if (entries.hasNext()) {
      events.applying(entries.getIndex());
    }
    while (entries.hasNext()) {
      if (entries.getData().remaining() == 0) {
        // An empty entry of the host itself (GroupChanges.nudge).
        entries.next();
        continue;
      }
      Proposal<R> proposal = proposal(entries.done());
      if (entries.getIndex() > skipUpTo) {
        byte[] data = copy(entries.getData());
        bytes += data.length;
        batch.add(new LogEntry(entries.getIndex(), entries.getTerm(), Bytes.wrap(data)));
        proposals.add(proposal);
      } else if (proposal != null) {
        proposal.fail(new LogException(
            Kind.INDETERMINATE, "entry " + entries.getIndex() + " was already applied"));
      }
      entries.next();
      if (isFull(batch, bytes)) {
        apply(batch, proposals);
        batch = new ArrayList<>();
        proposals = new ArrayList<>();
        bytes = 0;
      }
    }
    if (!batch.isEmpty()) {
      apply(batch, proposals);
    }
  }

  private void apply(List<LogEntry> batch, List<@Nullable Proposal<R>> proposals) {
    List<R> responses;
    PreparedApply<R> shared = prepared;
    prepared = null;
    long startedAt = shared == null ? System.nanoTime() : shared.startNanos();
    try {
      recordCommit(batch);
      responses =
          shared != null && shared.isWritten() ? shared.finish(batch) : machine.apply(batch);
      if (responses.size() != batch.size()) {
        throw new IllegalStateException(
            responses.size() + " results for " + batch.size() + " entries");
      }
    } catch (RuntimeException | Error e) {
      String reason = "entries " + batch.get(0).index() + " to "
          + batch.get(batch.size() - 1).index() + " not applied: " + e;
      LOG.error("applying log entries failed: group={} cause={}", group, reason, e);
      fail(reason);
      for (Proposal<R> proposal : proposals) {
        if (proposal != null) {
          proposal.fail(new LogException(Kind.INDETERMINATE, reason));
        }
      }
      throw e;
    }
    events.applied(batch);
    metrics.applied(batch.size(), System.nanoTime() - startedAt);
    for (int i = 0; i < responses.size(); i++) {
      Proposal<R> proposal = proposals.get(i);
      if (proposal != null) {
        proposal.applied(responses.get(i));
      }
    }
  }

  @SuppressWarnings("unchecked") // The group's log creates no other closures for entries with data.
  private static <R> @Nullable Proposal<R> proposal(@Nullable Closure done) {
    return (Proposal<R>) done;
  }

  /**
   * Copies the data if its array is larger than the entry. The buffer is shared with the log and
   * the replicators.
   */
  private static byte[] copy(ByteBuffer data) {
    if (data.hasArray()
        && data.arrayOffset() == 0
        && data.position() == 0
        && data.remaining() == data.array().length) {
      return data.array();
    }
    byte[] copy = new byte[data.remaining()];
    data.duplicate().get(copy);
    return copy;
  }

  @Override
  public void onLeaderStart(long term) {
    if (!broken) {
      LOG.info("became raft leader: group={} term={}", group, term);
      events.leading(term);
      machine.onLeading(term);
      events.onLeaderKnown();
    }
  }

  @Override
  public void onLeaderStop(Status status) {
    long term = events.notLeading();
    if (term > 0) {
      LOG.info(
          "lost raft leadership: group={} term={} cause={}", group, term, status.getErrorMsg());
      if (DEPOSED.contains(status.getRaftError())) {
        events.onDeposed();
      }
      machine.onLeadershipLost(term);
    }
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    events.following(context);
    events.onLeaderKnown();
  }

  @Override
  public void onStopFollowing(LeaderChangeContext context) {
    events.onLeaderUnknown();
  }

  /**
   * Ignored: {@link #membership} reports changes, since it also sees entries that jraft does not
   * report.
   */
  @Override
  public void onConfigurationCommitted(Configuration configuration) {}

  void membership(long index, long term, Membership membership) {
    if (!broken && index > skipUpTo) {
      machine.onMembership(index, term, membership);
    }
  }

  void recovered(LogEntry entry, Membership membership) {
    if (!broken && entry.index() > skipUpTo) {
      machine.onRecovered(entry, membership);
    }
  }

  @Override
  public void onError(RaftException e) {
    fail(e.getType() + ": " + e.getStatus());
  }

  private void fail(String reason) {
    if (!broken) {
      broken = true;
      LOG.error("group stopped after a failure: group={} cause={}", group, reason);
      events.failed(reason);
      String unreadable = corruption;
      if (unreadable == null) {
        machine.onFailure(reason);
      } else {
        machine.onLogDamaged(unreadable);
      }
    }
  }

  /** Sets the reason why the group is about to fail. Thread-safe. */
  void onCorrupt(String reason) {
    corruption = reason;
  }

  boolean broken() {
    return broken;
  }

  private boolean install(RangeReader fetched) {
    try {
      // jraft refuses a snapshot below the entries that it has delivered, but after a start it
      // delivers from the last truncation on. The state must not go back behind skipped entries.
      boolean isOld = fetched.load().getLastIncludedIndex() <= skipUpTo;
      events.loaded(isOld ? events.skip(fetched) : events.install(fetched));
      return true;
    } catch (Exception e) {
      // The group stops on this replica. Its owner turns the rest into an empty replica,
      // immediately or at the next start, and that one requests the snapshot again.
      LOG.error(
          "snapshot installation failed: group={} index={}",
          group,
          fetched.load().getLastIncludedIndex(),
          e);
      return false;
    }
  }

  @Override
  public void onShutdown() {}

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    events.truncating();
    if (!(snapshots instanceof Snapshots.SmallState state)) {
      done.run(Status.OK());
      return;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(STATE_FORMAT);
    try {
      state.hooks().save(out);
    } catch (IOException e) {
      done.run(new Status(RaftError.EINTERNAL, "saving the state failed: %s", e.getMessage()));
      return;
    }
    if (out.size() > config.maxStateBytes()) {
      LOG.error(
          "state too large, the raft log is no longer truncated: group={} bytes={} limit={}",
          group,
          out.size(),
          config.maxStateBytes());
      done.run(new Status(RaftError.EINTERNAL, "state of %d bytes is too large", out.size()));
      return;
    }
    ((StateWriter) writer).state(out.toByteArray());
    done.run(Status.OK());
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    if (reader instanceof RangeReader fetched) {
      return install(fetched);
    }
    SnapshotMetadata snapshot = ((StateReader) reader).snapshot();
    long index = snapshot.index();
    if (!(snapshots instanceof Snapshots.SmallState state)) {
      // The truncation index may be higher than the machine's index: entries such as a new leader's
      // first one do not concern the machine. The metadata is never durable without the writes that
      // it depends on, since those are written first. A machine without any write has no index for
      // the seed.
      boolean has = skipUpTo > 0 || index <= 1;
      if (!has) {
        LOG.error(
            "raft log truncated beyond the saved state: group={} truncated_index={} state_index={}",
            group,
            index,
            skipUpTo);
      }
      if (has) {
        events.loaded(snapshot);
      }
      return has;
    }
    Optional<byte[]> whole = ((StateReader) reader).state();
    if (whole.isPresent()) {
      try {
        InputStream in = new ByteArrayInputStream(whole.get());
        int format = in.read();
        if (format != STATE_FORMAT) {
          throw new IOException(
              "state of format " + format + " is not supported, expected format " + STATE_FORMAT);
        }
        state.hooks().load(in);
      } catch (IOException e) {
        LOG.error("loading the state failed: group={} index={}", group, index, e);
        return false;
      }
    }
    events.loaded(snapshot);
    return true;
  }
}

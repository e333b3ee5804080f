package io.quorate.raft.host;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.storage.CommitIndexFile.Committed;
import io.quorate.raft.storage.DivergenceFile;
import io.quorate.raft.storage.LogSummary;
import io.quorate.raft.storage.LogSummary.Entry;
import io.quorate.raft.storage.SharedLogStorage;
import io.quorate.raft.transport.GroupRpc;
import io.quorate.raft.transport.SummaryField;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

/**
 * Notices that a replica and its leader have different histories, as after a start from older
 * copies of some disks. jraft would replace applied entries, and the state would differ for good.
 * The whole host stops instead, since all its replicas are on the same disk. Thread-safe. May read
 * the log from disk.
 */
final class HistoryCheck implements GroupRpc.History {
  /** Single entries may be equal in two histories, such as those that begin a term. */
  private static final int LAST_ENTRIES = 8;

  private record Probe(LogId previous, ByteString summary) {}

  private final Group group;
  private final HostParts host;
  private final LogSummaries summaries;

  /** The leader's log as of its last offer of a snapshot. */
  private final AtomicReference<LogSummary> offered = new AtomicReference<>(LogSummary.EMPTY);

  /** The last entry that was applied before the start; its term is 0 if that is not known. */
  private final LogId persisted;

  /** The last entry of the snapshot that was last installed. */
  private volatile LogId installed = new LogId();

  /** A follower that is down receives the same probe again and again. */
  private volatile Probe lastProbe = new Probe(new LogId(), ByteString.EMPTY);

  /** @param stored applied index of the state machine at the start */
  HistoryCheck(Group group, SharedLogStorage storage, HostParts host, long stored) {
    this.group = group;
    this.host = host;
    this.summaries = new LogSummaries(group, storage, host.database());
    Committed recorded = host.database().commits().read(group.id());
    this.persisted =
        recorded.term() == 0 ? new LogId(stored, 0) : new LogId(recorded.index(), recorded.term());
  }

  /**
   * Returns the data of a leader's probe: the checksums of entries that both logs must have if the
   * probe matches. Two histories may have used one term for different entries.
   */
  @Override
  public ByteString ofProbe(long previousTerm, long previousIndex) {
    LogId previous = new LogId(previousIndex, previousTerm);
    Probe last = lastProbe;
    if (!last.previous().equals(previous)) {
      last = new Probe(previous, lastEntries(previousIndex).encode());
      lastProbe = last;
    }
    return last.summary();
  }

  private LogSummary lastEntries(long last) {
    long lowest = Math.max(log().getFirstLogIndex(), last - LAST_ENTRIES + 1);
    return new LogSummary(LongStream.rangeClosed(lowest, last)
        .mapToObj(summaries::entry)
        .filter(entry -> entry.checksum() != 0)
        .toList());
  }

  @Override
  public ByteString ofSnapshot() {
    return summaries.upTo(applied(), LogSummary.TERMS_KEPT).encode();
  }

  /** Returns the response to a candidate. A vote describes the entries that were applied here. */
  Message withApplied(Message response) {
    if (response instanceof RequestVoteResponse vote && vote.getGranted()) {
      long applied = applied();
      return SummaryField.add(
          vote, summaries.upTo(applied, 1).and(lastEntries(applied)).encode());
    }
    return response;
  }

  /**
   * In one history, a candidate that lacks a committed entry cannot win anyway. Otherwise this
   * replica would replace the entries of a voter. Either may be the stray one, so neither stops.
   */
  @Override
  public boolean mayCountVote(ByteString summary) {
    LogSummary voter = decode(summary);
    Optional<Entry> missing = summaries.at(voter, log().getLastLogIndex()).contradictionIn(voter);
    missing.ifPresent(entry -> group.votes().onIgnored(entry));
    return missing.isEmpty();
  }

  /** Returns whether jraft may receive the request. Reads nothing for entries that follow on. */
  boolean admits(AppendEntriesRequest request) {
    if (request.getEntriesCount() == 0) {
      return decode(request.getData()).entries().stream()
          .allMatch(theirs -> matches(request.getTerm(), theirs));
    }
    long known = Math.max(log().getLastLogIndex(), group.appliedIndex());
    long index = request.getPrevLogIndex() + 1;
    int offset = 0;
    for (int i = 0; i < request.getEntriesCount() && index <= known; i++, index++) {
      EntryMeta meta = request.getEntries(i);
      ByteString data = request.getData().substring(offset, offset + (int) meta.getDataLen());
      offset += data.size();
      int checksum = LogSummary.checksum(meta.getType(), data.asReadOnlyByteBuffer());
      if ((index <= applied() && !agrees(request.getTerm(), index, meta.getTerm()))
          || !matches(request.getTerm(), new Entry(index, meta.getTerm(), checksum))) {
        return false;
      }
    }
    return true;
  }

  boolean admits(InstallSnapshotRequest request) {
    LogSummary leader = decode(SummaryField.of(request));
    SnapshotMeta meta = request.getMeta();
    boolean agrees = agrees(
        request.getTerm(),
        leader.and(position(meta.getLastIncludedIndex(), meta.getLastIncludedTerm())));
    if (agrees && request.getTerm() >= group.highestVoteTerm()) {
      offered.set(leader);
    }
    return agrees;
  }

  /** Called by the apply stage before a snapshot's last entry counts as applied. */
  void onSnapshot(long index, long term) {
    installed = new LogId(index, term);
    LogSummary received = Objects.requireNonNull(offered.getAndSet(LogSummary.EMPTY));
    if (!received.entries().isEmpty()) {
      summaries.keep(received.upTo(index));
    }
  }

  /** Called by the apply stage before a truncation. jraft keeps the entries since the last one. */
  void beforeTruncation() {
    group.snapshots().newest().ifPresent(last -> summaries.keepUpTo(last.index()));
  }

  /** Examines a request that has not matched the log. Returns false if it never will. */
  boolean admitsRetry(AppendEntriesRequest rejected) {
    return agrees(rejected.getTerm(), rejected.getPrevLogIndex(), rejected.getPrevLogTerm());
  }

  /** Returns whether a candidate's later term hides that it lacks an applied entry. */
  boolean rulesOut(RequestVoteRequest candidate) {
    long applied = applied();
    long term = log().getTerm(applied);
    return term != 0 && candidate.getLastLogTerm() > term && candidate.getLastLogIndex() <= applied;
  }

  /**
   * One term has one entry at each index, whether it is committed or not. jraft compares only the
   * terms, and would keep its own data.
   */
  private boolean matches(long leaderTerm, Entry theirs) {
    return theirs.checksum() == 0
        || log().getTerm(theirs.index()) != theirs.term()
        || !summaries.entry(theirs.index()).hasOtherData(theirs)
        || !diverge(leaderTerm, "the leader has other data in the entry " + theirs);
  }

  private boolean agrees(long leaderTerm, long index, long term) {
    return agrees(leaderTerm, position(index, term));
  }

  /** In one history, a leader's log has all committed entries (Raft paper, 5.4.3). */
  private boolean agrees(long leaderTerm, LogSummary leader) {
    long applied = applied();
    if (isBeingReplaced()) {
      return true;
    }
    return summaries
        .at(leader, applied)
        .contradictionIn(leader)
        .filter(entry -> diverge(
            leaderTerm,
            "the leader's entry " + entry + " contradicts the entries that were applied up to "
                + applied))
        .isEmpty();
  }

  /**
   * jraft drops the log only after it has loaded a snapshot. Until then, entries that were never
   * committed seem to be applied.
   */
  private boolean isBeingReplaced() {
    LogId last = installed;
    return log().getTerm(last.getIndex()) != last.getTerm()
        && log().getFirstLogIndex() <= last.getIndex();
  }

  private static LogSummary position(long index, long term) {
    return new LogSummary(List.of(new Entry(index, term, 0)));
  }

  private static LogSummary decode(ByteString summary) {
    return LogSummary.decode(summary.asReadOnlyByteBuffer());
  }

  /** After a crash the state may be newer than the log, whose end then proves nothing. */
  private long applied() {
    long applied = group.appliedIndex();
    return persisted.getIndex() > applied
            && (persisted.getTerm() == 0
                || persisted.getTerm() == log().getTerm(persisted.getIndex()))
        ? persisted.getIndex()
        : applied;
  }

  /**
   * Stops the host, unless the leader is deposed: it may then lack committed entries. The term is
   * read after the log, so no later leader has committed what was compared.
   */
  private boolean diverge(long leaderTerm, String evidence) {
    if (group.highestVoteTerm() > leaderTerm) {
      return false;
    }
    String finding = "group=" + group.id() + ": " + evidence;
    if (host.participation().endForGood()) {
      host.elections()
          .execute(() ->
              host.participation().onDiverged(DivergenceFile.write(host.database(), finding)));
    }
    return true;
  }

  private LogManager log() {
    return JraftFields.log(group.node());
  }
}

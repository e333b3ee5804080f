package io.quorate.region.serve.read;

import io.quorate.concurrent.BatchCounter;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.RegionError;
import io.quorate.raft.LogException;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.Witness;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.Refusal;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.region.serve.write.InFlightWrites;
import io.quorate.region.storage.RegionStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The read path of one region. A snapshot read requests the current revision R from the oracle and
 * has the leadership confirmed. Then it waits for writes in flight that may get a revision up to R,
 * and reads at R. A get needs no revision: after the confirmation it waits for the writes of its
 * key that were in flight when it arrived. A read at a revision specified by the client requests
 * the compacted revision at the same time. All waiting reads of a kind share one round. Runs on the
 * region's mailbox.
 */
public final class ReadLoop {
  private static final long ANY_BATCH = Long.MAX_VALUE;

  /**
   * A read that waits for a round.
   *
   * @param revision revision to read at; 0 means the revision of the round
   * @param lastBatch {@link InFlightWrites#started} at the arrival of a get; otherwise
   *     {@link #ANY_BATCH}
   */
  private record Waiting(Call call, long revision, long lastBatch) {}

  /**
   * A confirmed read that waits for writes in flight.
   *
   * @param mayHaveLease returns whether the key of a get may be attached to a lease; null until
   *     that is needed
   */
  private record Held(
      Call call,
      long revision,
      long lastBatch,
      long term,
      @Nullable LongPredicate mayHaveLease) {
    Held(Call call, long revision, long lastBatch, long term) {
      this(call, revision, lastBatch, term, null);
    }
  }

  /** What a read must wait for. */
  private enum Kind {
    /** Confirmation of the leadership. */
    PLAIN,
    /** The current revision, and a confirmation of the leadership after it. */
    AT_CURRENT_REVISION,
    /**
     * Confirmation of the leadership and the compacted revision, for a revision specified by the
     * client.
     */
    AT_GIVEN_REVISION,
    /**
     * No round if the witnesses of the reads suffice, for a revision that their senders knew as
     * assigned.
     */
    WITNESSED,
    /**
     * The compacted revision only, for a revision specified by the client that any replica may
     * serve.
     */
    LOCAL
  }

  /** Reads that share a confirmation. */
  private record Round(List<Waiting> reads, Lane lane) {
    boolean hasLeaderQueries() {
      for (Waiting read : reads) {
        if (read.call().isAboutLeases() || read.call().isAboutTxns()) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Reads of one kind: those that wait for the next round, and the number of rounds in progress.
   */
  private static final class Lane {
    private final Kind kind;
    private List<Waiting> reads = new ArrayList<>();
    private int rounds;
    /** Number of reads in these rounds. */
    private int inProgress;

    Lane(Kind kind) {
      this.kind = kind;
    }

    void add(Call call, long revision) {
      reads.add(new Waiting(call, revision, ANY_BATCH));
    }

    /** A parallel round costs as much as the first one, so it must serve at least as many reads. */
    boolean isWorthARound() {
      return !reads.isEmpty() && reads.size() >= inProgress;
    }

    List<Waiting> take() {
      List<Waiting> taken = reads;
      reads = new ArrayList<>();
      return taken;
    }
  }

  /**
   * Handlers of queries about the leader's memory. Both run on the mailbox.
   *
   * @param leases answers keep-alives and queries about leases
   * @param txns answers queries about transactions
   */
  public record LeaderQueries(Consumer<Call> leases, Consumer<Call> txns) {}

  /**
   * Result of a round.
   *
   * @param point ReadIndex; null for a round without a confirmation of the leadership
   */
  private record Confirmed(OracleState state, @Nullable ReadPoint point) {}

  private final RegionContext context;
  private final RegionHostConfig config;
  private final Oracle oracle;
  private final ReplicatedLog<EntryResult> raft;
  private final Reader reader;
  private final InFlightWrites inFlight;
  private final LeaderQueries queries;
  private final BatchCounter counter;

  private final Lane plain = new Lane(Kind.PLAIN);
  private final Lane atCurrentRevision = new Lane(Kind.AT_CURRENT_REVISION);
  private final Lane atGivenRevision = new Lane(Kind.AT_GIVEN_REVISION);
  private final Lane witnessed = new Lane(Kind.WITNESSED);
  private final Lane local = new Lane(Kind.LOCAL);
  private final List<Lane> lanes =
      List.of(plain, atCurrentRevision, atGivenRevision, witnessed, local);
  private final List<Round> rounds = new ArrayList<>();
  private List<Held> held = new ArrayList<>();
  private int waiting;

  /**
   * @param queries answers what only the leader's memory tells, once the leadership is confirmed
   * @param counter counts rounds and the reads in them
   */
  public ReadLoop(
      RegionContext context,
      RegionHostConfig config,
      Oracle oracle,
      ReplicatedLog<EntryResult> raft,
      Reader reader,
      InFlightWrites inFlight,
      LeaderQueries queries,
      BatchCounter counter) {
    this.context = context;
    this.config = config;
    this.oracle = oracle;
    this.raft = raft;
    this.reader = reader;
    this.inFlight = inFlight;
    this.queries = queries;
    this.counter = counter;
  }

  public boolean isIdle() {
    return waiting == 0;
  }

  /** Returns the number of reads that are not executed yet. */
  public int waiting() {
    return waiting;
  }

  private boolean admit(Call call) {
    if (waiting >= config.maxWaitingReads()) {
      call.fail(context.errors().busy("the region's read queue is full"));
      return false;
    }
    waiting++;
    return true;
  }

  /** Adds a get, which reads the newest version without a snapshot revision. */
  public void addGet(Call call) {
    if (admit(call)) {
      // A batch in flight may get a revision below one that the caller has from another region.
      plain.reads.add(new Waiting(call, 0, inFlight.started()));
    }
  }

  /** Adds a range read that any replica may serve, at the revision that it specifies. */
  public void addLocal(Call call, long revision) {
    if (admit(call)) {
      local.add(call, revision);
    }
  }

  /**
   * Adds a range read, or a transaction that will not write.
   *
   * @param revision revision to read at; 0 means the current one
   */
  public void addSnapshot(Call call, long revision) {
    if (!admit(call)) {
      return;
    }
    if (revision > 0 && call.mayReadBelowCompacted() && witnessOf(call).isPresent()) {
      witnessed.add(call, revision);
    } else if (revision == 0 || revision > oracle.newestKnown().revision()) {
      atCurrentRevision.add(call, revision);
    } else {
      // Include reads that are known to be compacted: the refusal must name the current compacted
      // revision.
      (call.mayReadBelowCompacted() ? plain : atGivenRevision).add(call, revision);
    }
  }

  /** Starts rounds for the waiting reads. */
  public void pump() {
    for (Lane lane : lanes) {
      if (lane.rounds < config.maxReadRounds() && lane.isWorthARound()) {
        Round round = new Round(lane.take(), lane);
        lane.rounds++;
        counter.count(round.reads().size());
        lane.inProgress += round.reads().size();
        rounds.add(round);
        boolean mayReadDisk = round.hasLeaderQueries();
        Futures.onComplete(confirm(round), (confirmed, failure) -> {
          Runnable task = () -> end(round, confirmed, failure);
          if (mayReadDisk) {
            context.post(task);
          } else {
            context.postNonBlocking(task);
          }
        });
      }
    }
  }

  private CompletableFuture<Confirmed> confirm(Round round) {
    return switch (round.lane().kind) {
      case PLAIN -> raft.readIndex().thenApply(point -> new Confirmed(oracle.newestKnown(), point));
      case AT_CURRENT_REVISION -> confirmCurrent(round);
      case WITNESSED -> confirmWitnessed(round);
      // The revision was assigned earlier, so the order of the two requests does not matter. They
      // run in parallel, and the read waits only for the slower one.
      case AT_GIVEN_REVISION ->
        oracle.current(traces(round)).thenCombine(raft.readIndex(), Confirmed::new);
      case LOCAL -> oracle.current(traces(round)).thenApply(state -> new Confirmed(state, null));
    };
  }

  /**
   * Starts the ReadIndex after the revision is known. A later leader can then only write at greater
   * revisions.
   */
  private CompletableFuture<Confirmed> confirmCurrent(Round round) {
    OracleState early = oracle.unconfirmed().orElse(null);
    CompletableFuture<ReadPoint> afterEarly = early == null ? null : raft.readIndex();
    return oracle
        .current(traces(round))
        .thenCompose(state -> early != null && afterEarly != null && early.term() == state.term()
            // The early revision, not the confirmed one: that may have been assigned after the
            // ReadIndex.
            ? afterEarly.thenApply(
                point -> new Confirmed(state.withRevision(early.revision()), point))
            : raft.readIndex().thenApply(point -> new Confirmed(state, point)));
  }

  private CompletableFuture<Confirmed> confirmWitnessed(Round round) {
    Set<Witness> witnesses = new HashSet<>();
    long highest = 0;
    for (Waiting read : round.reads()) {
      witnesses.add(witnessOf(read.call()).orElseThrow());
      highest = Math.max(highest, read.revision());
    }
    OracleState state = oracle.newestKnown().withRevision(highest);
    return raft.readIndex(witnesses).thenApply(point -> new Confirmed(state, point));
  }

  private static Optional<Witness> witnessOf(Call call) {
    return Witness.of(call.request().message().getWitness(), /* termBase= */ 0);
  }

  private static List<String> traces(Round round) {
    return Call.traces(round.reads().stream().map(Waiting::call).toList());
  }

  private void end(Round round, @Nullable Confirmed confirmed, @Nullable Throwable failure) {
    rounds.remove(round);
    round.lane().rounds--;
    round.lane().inProgress -= round.reads().size();
    if (confirmed == null) {
      RegionError error = error(failure);
      for (Waiting read : round.reads()) {
        finish(read.call(), error);
      }
      return;
    }
    long now = context.now();
    for (Waiting read : round.reads()) {
      read.call().reached(StageTimes.Stage.CONFIRMATION, now);
      ReadPoint point = confirmed.point();
      if (read.call().hasResponded()) {
        waiting--;
      } else if (point == null) {
        waiting--;
        reader.local(read.call());
      } else if (point.term() != context.term()) {
        finish(read.call(), context.errors().notLeader());
      } else if (!context.ownsKeys(read.call())) {
        // The ReadIndex may have waited for a split. Another region may have written the keys since
        // then.
        finish(read.call(), context.errors().epochMismatch());
      } else if (read.call().isAboutLeases()) {
        waiting--;
        queries.leases().accept(read.call());
      } else if (read.call().isAboutTxns()) {
        waiting--;
        queries.txns().accept(read.call());
      } else if (read.call().isGet()) {
        executeWhenUnblocked(new Held(read.call(), Long.MAX_VALUE, read.lastBatch(), point.term()));
      } else {
        enter(read, confirmed.state(), point.term());
      }
    }
  }

  private void enter(Waiting read, OracleState state, long term) {
    Call call = read.call();
    if (read.revision() > state.revision()) {
      waiting--;
      call.refuse(Refusal.FUTURE_REVISION);
    } else if (read.revision() > 0
        && read.revision() < state.compacted()
        && !call.mayReadBelowCompacted()) {
      waiting--;
      call.refuse(Refusal.compacted(state.compacted()));
    } else {
      long revision = read.revision() > 0 ? read.revision() : state.revision();
      executeWhenUnblocked(new Held(call, revision, read.lastBatch(), term));
    }
  }

  private void executeWhenUnblocked(Held read) {
    if (!executeOrHold(read)) {
      held.add(read);
    }
  }

  /**
   * Executes the read if no write in flight blocks it. Returns false if it must continue to wait.
   */
  private boolean executeOrHold(Held read) {
    Call call = read.call();
    if (call.hasResponded()) {
      waiting--;
      return true;
    }
    if (read.term() != context.term()) {
      finish(call, context.errors().notLeader());
      return true;
    }
    if (!context.ownsKeys(call)) {
      finish(call, context.errors().epochMismatch());
      return true;
    }
    if (inFlight.blocks(read.term(), read.revision(), read.lastBatch(), call.footprint())) {
      LongPredicate leases = read.mayHaveLease();
      if (!call.isGet()
          || inFlight.blocksGet(
              read.term(),
              read.lastBatch(),
              call.footprint(),
              leases == null ? any -> false : leases)) {
        return false;
      }
      if (leases == null) {
        context.post(() -> lookUpLease(read));
        return true;
      }
    }
    waiting--;
    if (call.isGet()) {
      reader.get(call);
    } else {
      reader.snapshot(call, read.revision());
    }
    return true;
  }

  /**
   * Continues a get that only revocations block. No other earlier write of its key is in flight. So
   * only the commit of a lock can attach the key to another lease before they are applied, and a
   * later lock commits above every revision that the caller has.
   */
  private void lookUpLease(Held get) {
    Bytes key = get.call().footprint().keys().get(0);
    RegionStore store = context.store();
    Optional<LongPredicate> leases = context.read(get.call(), () -> {
      boolean locked = store.locks().write(key) != null;
      long own = store.head(key).lease();
      return lease -> locked || lease == own;
    });
    executeWhenUnblocked(new Held(
        get.call(), get.revision(), get.lastBatch(), get.term(), leases.orElse(any -> true)));
  }

  private void finish(Call call, RegionError error) {
    waiting--;
    call.fail(error);
  }

  private RegionError error(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Futures.cause(failure);
    return cause instanceof LogException refusal
        ? context.errors().of(refusal.kind(), String.valueOf(refusal.getMessage()), false)
        : context.errors().noOracle(String.valueOf(cause));
  }

  /** Called when a write in flight has ended, received its revisions, or lost its term. */
  public void release() {
    if (!held.isEmpty()) {
      List<Held> still = new ArrayList<>();
      for (Held read : held) {
        if (!executeOrHold(read)) {
          still.add(read);
        }
      }
      held = still;
    }
  }

  public void onLeadershipLost() {
    RegionError error = context.errors().notLeader();
    for (Lane lane : lanes) {
      if (lane != local) {
        lane.take().forEach(read -> finish(read.call(), error));
      }
    }
    for (Round round : rounds) {
      if (round.lane() != local) {
        round.reads().forEach(read -> read.call().fail(error));
      }
    }
    release();
  }

  /** Fails reads whose deadline has passed. */
  public void tick(long now) {
    lanes.forEach(lane -> expire(lane.reads, now));
    rounds.forEach(round -> expire(round.reads(), now));
    held.forEach(read -> read.call().expireRead(now));
    release();
  }

  private static void expire(List<Waiting> reads, long now) {
    for (Waiting read : reads) {
      read.call().expireRead(now);
    }
  }
}

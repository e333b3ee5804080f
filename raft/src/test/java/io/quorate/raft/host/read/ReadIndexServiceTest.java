package io.quorate.raft.host.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.GroupTerm;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogException;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.Witness;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadIndexServiceTest {
  private static final ReplicaId ONE = new ReplicaId(1, 11);
  private static final ReplicaId TWO = new ReplicaId(2, 12);
  private static final ReplicaId THREE = new ReplicaId(3, 13);

  private final SimGroup group = new SimGroup();
  private final LeadershipChecks checks = new LeadershipChecks();
  private final AppliedWait applied = new AppliedWait();
  private final ReadIndexService readIndexService =
      new ReadIndexService(group, checks, applied, 4, TimeUnit.SECONDS.toNanos(1));

  @Test
  void oneOtherVoterOfThreeConfirms() {
    applied.advance(10);
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    assertThat(read).isNotDone();

    group.respond(TWO, true);
    assertThat(read).isCompletedWithValue(new ReadPoint(5, 10));
  }

  @Test
  void silentVoterDelaysNoRound() {
    applied.advance(10);
    for (ReplicaId responding : List.of(THREE, THREE, TWO, TWO, THREE)) {
      CompletableFuture<ReadPoint> read = readIndexService.arrive();
      group.respond(responding, true);
      assertThat(read).isCompleted();
    }
  }

  /** Returns a pending read whose round has asked only replica 2, since it has responded first. */
  private CompletableFuture<ReadPoint> readOfABusyGroup() {
    applied.advance(10);
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (System.nanoTime() - deadline < 0) {
      group.queries.clear();
      CompletableFuture<ReadPoint> read = readIndexService.arrive();
      if (group.queries.size() == 1) {
        return read;
      }
      group.respond(TWO, true);
    }
    throw new AssertionError("every round has asked all voters");
  }

  @Test
  void busyGroupQueriesTheOtherVoterWhenTheFastestIsSilent() {
    CompletableFuture<ReadPoint> read = readOfABusyGroup();

    readIndexService.expire(System.nanoTime());
    group.respond(THREE, true);

    assertThat(read).isCompleted();
  }

  @Test
  void busyGroupQueriesTheOtherVoterAtOnceWhenTheFastestRefuses() {
    CompletableFuture<ReadPoint> read = readOfABusyGroup();

    group.respond(TWO, false);
    group.respond(THREE, true);

    assertThat(read).isCompleted();
  }

  @Test
  void aWitnessReplacesTheRoundButNotTheWaitForTheCommitIndex() {
    applied.advance(9);
    CompletableFuture<ReadPoint> read = readIndexService.arrive(Set.of(new Witness(THREE, 5)));
    assertThat(read).isNotDone();
    applied.advance(10);
    assertThat(read).isCompletedWithValue(new ReadPoint(5, 10));
    assertThat(group.queries).isEmpty();
  }

  @Test
  void aWitnessCountsOnlyAsAnotherVoterOfAMajorityInTheLeadersTerm() {
    applied.advance(10);
    Witness good = new Witness(TWO, 5);
    for (Witness bad : List.of(
        new Witness(THREE, 6),
        new Witness(THREE, 4),
        new Witness(ONE, 5),
        new Witness(new ReplicaId(3, 14), 5))) {
      assertThat(group.quorum.isConfirmedByEach(Set.of(good, bad), ONE, 5))
          .as("%s", bad)
          .isFalse();
    }
    assertThat(group.quorum.isConfirmedByEach(Set.of(), ONE, 5)).isFalse();
    Quorum joint =
        new Quorum(List.of(List.of(ONE, TWO, THREE), List.of(ONE, THREE, new ReplicaId(4, 14))));
    assertThat(joint.isConfirmedByEach(Set.of(good), ONE, 5)).isFalse();

    group.highestVoteTerm = 6;
    assertThat(readIndexService.arrive(Set.of(good)))
        .as("the leader has voted for another one")
        .isNotDone();
  }

  @Test
  void readWaitsUntilCommittedEntriesAreApplied() {
    applied.advance(9);
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    group.respond(TWO, true);
    assertThat(read).isNotDone();
    applied.advance(10);
    assertThat(read).isCompletedWithValue(new ReadPoint(5, 10));
  }

  @Test
  void readThatArrivesDuringARoundWaitsForTheNext() {
    applied.advance(20);
    CompletableFuture<ReadPoint> first = readIndexService.arrive();
    Consumer<Boolean> old = group.query(TWO);
    group.committed = 15;
    CompletableFuture<ReadPoint> second = readIndexService.arrive();

    group.respond(THREE, true);
    assertThat(first).isCompletedWithValue(new ReadPoint(5, 10));
    old.accept(true);
    assertThat(second).as("an answer to the round before proves nothing").isNotDone();
    group.respond(TWO, true);
    assertThat(second).isCompletedWithValue(new ReadPoint(5, 15));
  }

  @Test
  void majorityThatRefusesFailsTheReads() {
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    group.respond(TWO, false);
    assertThat(read).isNotDone();
    group.respond(THREE, false);
    assertThat(kind(read)).isEqualTo(LogException.Kind.NOT_LEADER);
  }

  @Test
  void leaderThatItselfVotedInALaterTermNeedsAllOthersAndSoLoses() {
    group.highestVoteTerm = 6;
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    group.respond(TWO, false);
    assertThat(kind(read)).isEqualTo(LogException.Kind.NOT_LEADER);
  }

  @Test
  void silenceFailsTheRoundAndTheNextReadsStartAnother() {
    applied.advance(10);
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    CompletableFuture<ReadPoint> next = readIndexService.arrive();
    readIndexService.expire(System.nanoTime() + TimeUnit.SECONDS.toNanos(2));
    assertThat(kind(read)).isEqualTo(LogException.Kind.NOT_LEADER);
    assertThat(next).isNotDone();
    group.respond(TWO, true);
    assertThat(next).isCompleted();
  }

  @Test
  void whileMembersChangeBothMajoritiesConfirm() {
    applied.advance(10);
    ReplicaId four = new ReplicaId(4, 14);
    group.quorum = new Quorum(List.of(List.of(ONE, TWO, THREE), List.of(ONE, TWO, THREE, four)));
    CompletableFuture<ReadPoint> read = readIndexService.arrive();
    group.respond(TWO, true);
    assertThat(read).isNotDone();
    group.respond(THREE, false);
    assertThat(read).isNotDone();
    group.respond(four, true);
    assertThat(read).isCompleted();
  }

  @Test
  void onlyVoterIsConfirmedAtOnce() {
    applied.advance(10);
    group.quorum = new Quorum(List.of(List.of(ONE)));
    assertThat(readIndexService.arrive()).isCompletedWithValue(new ReadPoint(5, 10));
  }

  /**
   * The thread of the first round is descheduled for so long that the store's check goes on without
   * it.
   */
  @Test
  void onlyVoterServesAReadThatArrivesDuringALateRound() {
    applied.advance(10);
    List<CompletableFuture<ReadPoint>> reads = new ArrayList<>();
    Runnable meanwhile = () -> {
      checks.expire(System.nanoTime() + LeadershipChecks.LATE_NANOS);
      reads.add(readIndexService.arrive());
    };
    // A round counts its votes after it has begun, without a lock.
    group.quorum = new Quorum(List.of(new AbstractList<>() {
      @Override
      public ReplicaId get(int index) {
        if (reads.isEmpty()) {
          CompletableFuture.runAsync(meanwhile, Thread.ofPlatform().daemon()::start)
              .join();
        }
        return List.of(ONE).get(index);
      }

      @Override
      public int size() {
        return 1;
      }
    }));

    CompletableFuture<ReadPoint> first = readIndexService.arrive();
    reads.addAll(List.of(first, readIndexService.arrive()));
    assertThat(reads).hasSize(3).allSatisfy(read -> assertThat(read).isCompleted());
  }

  @Test
  void replicaThatDoesNotLeadRefuses() {
    group.leading = Optional.empty();
    assertThat(kind(readIndexService.arrive())).isEqualTo(LogException.Kind.NOT_LEADER);
  }

  @Test
  void leaderDeposedBetweenRoundsFailsTheReadsThatWaited() {
    readIndexService.arrive().exceptionally(failed -> new ReadPoint(0, 0));
    CompletableFuture<ReadPoint> second = readIndexService.arrive();
    group.leading = Optional.empty();
    group.respond(TWO, true);
    assertThat(kind(second)).isEqualTo(LogException.Kind.NOT_LEADER);
  }

  @Test
  void tooManyOpenReadsAreRefused() {
    List<CompletableFuture<ReadPoint>> reads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      reads.add(readIndexService.arrive());
    }
    assertThat(kind(readIndexService.arrive())).isEqualTo(LogException.Kind.BUSY);
    readIndexService.end("stopped");
    for (CompletableFuture<ReadPoint> read : reads) {
      assertThat(kind(read)).isEqualTo(LogException.Kind.REFUSED);
    }
  }

  private static LogException.Kind kind(CompletableFuture<ReadPoint> read) {
    assertThat(read).isDone();
    try {
      throw new AssertionError("succeeded: " + read.join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof LogException failure) {
        return failure.kind();
      }
      throw e;
    }
  }

  /** A leader in term 5 with three voters. The test answers its requests. */
  private static final class SimGroup implements ReadIndexService.Group {

    private final Map<ReplicaId, Consumer<Boolean>> queries = new LinkedHashMap<>();
    private Optional<Long> leading = Optional.of(5L);
    private Quorum quorum = new Quorum(List.of(List.of(ONE, TWO, THREE)));
    private long committed = 10;
    private long highestVoteTerm = 5;

    void respond(ReplicaId voter, boolean yes) {
      Consumer<Boolean> requested = queries.remove(voter);
      assertThat(requested).as("a question to " + voter).isNotNull();
      query(requested).accept(yes);
    }

    Consumer<Boolean> query(ReplicaId voter) {
      return query(queries.get(voter));
    }

    private static Consumer<Boolean> query(@Nullable Consumer<Boolean> requested) {
      if (requested == null) {
        throw new AssertionError("not asked");
      }
      return requested;
    }

    @Override
    public GroupId id() {
      return new GroupId(1);
    }

    @Override
    public ReplicaId self() {
      return ONE;
    }

    @Override
    public Optional<Long> leadingTerm() {
      return leading;
    }

    @Override
    public boolean knowsLaterTerm(long term) {
      return highestVoteTerm > term;
    }

    @Override
    public long committedIndex() {
      return committed;
    }

    @Override
    public Quorum quorum() {
      return quorum;
    }

    @Override
    public void requestConfirmation(
        ReplicaId voter, GroupTerm query, long round, Consumer<Boolean> onResponse) {
      queries.put(voter, onResponse);
    }

    @Override
    public void onRoundRequested(List<ReplicaId> voters) {}

    @Override
    public void inProgress(boolean any) {}
  }
}

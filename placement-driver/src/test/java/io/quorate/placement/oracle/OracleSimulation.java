package io.quorate.placement.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.node.PlacementStateMachine;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RevisionRequest;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.Witness;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimGroup;
import io.quorate.raft.sim.SimLog;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.testing.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Runs three PD members on a simulated log with elections, crashes, lost proposals, failed
 * ReadIndex requests, and pauses between the confirmation of leadership and the response. Clients
 * accept every response from every leader, however late. So the checked properties must hold
 * without the additional checks of the stores.
 */
class OracleSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final int MEMBERS = 3;
  private static final int CALLERS = 4;
  private static final OracleLimits SMALL_WINDOW = new OracleLimits(60, 20, 30);

  /** Checks that every revision is assigned at most once, over all leaders. */
  private static final class NoNumberTwice {
    private final TreeMap<Long, Long> blocks = new TreeMap<>();

    void given(long first, long last) {
      Map.Entry<Long, Long> before = blocks.floorEntry(last);
      assertThat(before == null || before.getValue() < first)
          .as("[%d, %d] was given after %s", first, last, before)
          .isTrue();
      blocks.put(first, last);
    }
  }

  /** Checks that a response is not below any response that arrived before its request was sent. */
  private static final class RealTimeOrder {
    private long highest = 1;

    long atStart() {
      return highest;
    }

    void onResponse(int count, long revision, long startedAbove) {
      if (count == 0) {
        assertThat(revision)
            .as("current() sees all that was given before")
            .isGreaterThanOrEqualTo(startedAbove);
      } else {
        assertThat(revision - count)
            .as("next() lies above all that was given before")
            .isGreaterThanOrEqualTo(startedAbove);
      }
      highest = Math.max(highest, revision);
    }
  }

  /** A PD process. Its log may restart, and its responses may be delayed. */
  private static final class Member {
    private final ReplicatedLog<ProposalResult> log;
    private final OracleHost oracle;

    Member(SimScheduler scheduler, SimGroup<ProposalResult> group, ReplicaId self) {
      PlacementStateMachine machine = new PlacementStateMachine();
      SimLog<ProposalResult> started = group.start(self, machine);
      log = new PausingLog<>(started, scheduler, 30 * MILLISECOND);
      oracle = new OracleHost(
          log,
          machine::image,
          () -> "",
          scheduler::nanos,
          SMALL_WINDOW,
          new PlacementMetrics(new SimpleMeterRegistry()));
      machine.attach(new PlacementStateMachine.Listener() {
        @Override
        public void onLeading(long term) {
          oracle.onLeading(term);
        }

        @Override
        public void onLeadershipLost(long term) {
          oracle.onLeadershipLost(term);
        }

        @Override
        public void onImage() {}

        @Override
        public void onFailure(String reason) {
          throw new AssertionError(reason);
        }
      });
    }
  }

  private static final class World {
    private final SimScheduler scheduler;
    private final SimGroup<ProposalResult> group;
    private final Map<Integer, Member> members = new HashMap<>();
    private final NoNumberTwice numbers = new NoNumberTwice();
    private final RealTimeOrder order = new RealTimeOrder();
    private long responses;
    private long requests;
    private boolean faultFree;

    /** Removes the key step of the argument: the witness was read before the request began. */
    private boolean reusesWitnesses;

    private Optional<Witness> lastWitness = Optional.empty();

    World(long seed, SimFaults faults) {
      scheduler = new SimScheduler(seed);
      List<ReplicaId> voters =
          List.of(new ReplicaId(1, 1), new ReplicaId(2, 2), new ReplicaId(3, 3));
      group = new SimGroup<>(
          scheduler, new GroupSeed(new GroupId(1), 1, 1, Membership.ofVoters(voters)), faults);
      for (int i = 1; i <= MEMBERS; i++) {
        start(i);
      }
      group.electAny();
      for (int i = 0; i < CALLERS; i++) {
        request(1 + i % MEMBERS, 1);
      }
      tick();
    }

    private void start(int member) {
      members.put(member, new Member(scheduler, group, new ReplicaId(member, member)));
    }

    private void tick() {
      members.values().forEach(member -> member.oracle.tick());
      scheduler.after(20 * MILLISECOND, this::tick);
    }

    /**
     * Simulates one client. It sends a request to a member, and tries the next one after an error
     * or a timeout.
     */
    private void request(int member, long seen) {
      long id = ++requests;
      int count =
          scheduler.random().nextInt(4) == 0 ? 0 : 1 + scheduler.random().nextInt(20);
      long startedAbove = order.atStart();
      Optional<Witness> witness = witnessFor(member);
      boolean[] over = {false};
      OracleSink sink = response -> scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> {
        long revision = received(response, id, count, startedAbove);
        if (!over[0]) {
          over[0] = true;
          request(revision > 0 ? member : other(member), Math.max(seen, revision));
        }
      });
      RevisionRequest request = RevisionRequest.newBuilder()
          .setAskId(id)
          .setCount(count)
          .setSeen(reusesWitnesses ? 0 : seen)
          .build();
      scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> {
        Member requested = members.get(member);
        if (requested != null) {
          requested.oracle.handleRequests(sink, List.of(request), witness);
        }
      });
      scheduler.after(100 * MILLISECOND, () -> {
        if (!over[0]) {
          over[0] = true;
          request(other(member), seen);
        }
      });
    }

    private Optional<Witness> witnessFor(int member) {
      if (scheduler.chance(0.5)) {
        return Optional.empty();
      }
      if (!reusesWitnesses || lastWitness.isEmpty() || scheduler.chance(0.1)) {
        int follower = other(member);
        lastWitness = Optional.of(group.witness(new ReplicaId(follower, follower)));
      }
      return lastWitness;
    }

    private int other(int member) {
      return 1 + (member + scheduler.random().nextInt(MEMBERS - 1)) % MEMBERS;
    }

    private long received(OracleResponse response, long id, int count, long startedAbove) {
      assertThat(response.getAnswersList()).hasSize(1).allMatch(reply -> reply.getAskId() == id);
      if (response.hasError()) {
        assertThat(response.getError().getMessage())
            .doesNotContain("below a revision that a store has seen");
        assertThat(response.getError().getCode())
            .isIn(
                PlacementError.Code.NOT_LEADER,
                PlacementError.Code.UNAVAILABLE,
                PlacementError.Code.BUSY);
        return 0;
      }
      long revision = response.getAnswers(0).getRevision();
      if (count > 0) {
        numbers.given(revision - count + 1, revision);
      }
      order.onResponse(count, revision, startedAbove);
      responses++;
      return revision;
    }

    /** Elects, crashes and restarts members until the faults are switched off. */
    private void torment() {
      if (faultFree) {
        return;
      }
      int member = 1 + scheduler.random().nextInt(MEMBERS);
      switch (scheduler.random().nextInt(8)) {
        case 0 -> {
          group.stop(new ReplicaId(member, member));
          members.remove(member);
        }
        case 1, 2, 3 -> start(member);
        default -> {}
      }
      group.electAny();
      scheduler.after(scheduler.pick(MILLISECOND, 200 * MILLISECOND), this::torment);
    }
  }

  @Seeds(60)
  void noRevisionRepeatsOrGoesBackOverFailovers(long seed) {
    World world = new World(seed, SimFaults.bad());
    world.scheduler.after(50 * MILLISECOND, world::torment);
    world.scheduler.runUntil(6_000 * MILLISECOND);
    world.faultFree = true;
    for (int i = 1; i <= MEMBERS; i++) {
      world.start(i);
    }
    world.group.electAny();
    long before = world.responses;
    assertThat(world.scheduler.runUntil(() -> world.responses > before + 20, 10_000 * MILLISECOND))
        .as("answers resume once a leader stays")
        .isTrue();
    assertThat(world.responses).isGreaterThan(50);
  }

  @Test
  void aWitnessThatIsOlderThanItsRequestBreaksTheOrder() {
    assertThatThrownBy(() -> {
          for (long seed = 1; seed <= 60; seed++) {
            World world = new World(seed, SimFaults.bad());
            world.reusesWitnesses = true;
            world.scheduler.after(50 * MILLISECOND, world::torment);
            world.scheduler.runUntil(6_000 * MILLISECOND);
          }
        })
        .hasMessageContaining("all that was given before");
  }

  @Seeds(20)
  void withNothingWrongNumbersAreDense(long seed) {
    World world = new World(seed, SimFaults.none());
    world.scheduler.runUntil(2_000 * MILLISECOND);
    assertThat(world.numbers.blocks).isNotEmpty();
    assertThat(world.numbers.blocks.firstKey()).isEqualTo(2);
  }
}

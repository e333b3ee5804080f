package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.model.Wire;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.WitnessedTerm;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.testing.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Reads that save a round trip, while the leaders of the region and of PD change all the time:
 * reads with a witness, and reads at the unconfirmed revision of a PD member in the same process.
 * Each step of their arguments is also removed once, and must be missed.
 */
class ShortReadSimulation {
  private static final long MILLISECOND = 1_000_000;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  enum Flaw {
    NONE,
    /** The witness is read before the revision is known. */
    WITNESS_BEFORE_REVISION,
    /** The read uses a revision that is assigned after its ReadIndex has begun. */
    REVISION_AFTER_READ_INDEX,
    /** The unconfirmed revision is used although another PD leader has responded. */
    TERM_NOT_COMPARED
  }

  @Seeds(40)
  void everyReadShowsExactlyItsRevision(long seed) {
    World world = new World(seed, Flaw.NONE);
    world.run();
    assertThat(world.clients.attempts).anyMatch(read -> read.request.hasWitness() && read.isDone());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void noStepOfTheArgumentsIsNeedless(Flaw flaw) {
    String invariant =
        flaw == Flaw.TERM_NOT_COMPARED ? "RevisionsAgreeWithRealTime" : "AnswersAreSnapshots";
    assertThat(LongStream.rangeClosed(1, 100)
            .mapToObj(seed -> catchThrowable(() -> new World(seed, flaw).run()))
            .anyMatch(failure ->
                failure != null && String.valueOf(failure.getMessage()).contains(invariant)))
        .as("a seed violates %s", invariant)
        .isTrue();
  }

  private static final class World {
    private final Flaw flaw;
    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegion region;
    private final SimClients clients;
    private final List<ReplicaId> voters;

    /** What the PD leader before the current one still believes. */
    private OracleState deposed;

    private boolean over;

    World(long seed, Flaw flaw) {
      this.flaw = flaw;
      scheduler = new SimScheduler(seed);
      oracle = new SimOracle(scheduler, 0, 8 * MILLISECOND);
      deposed = oracle.state();
      oracle.failOver();
      oracle.unconfirmed = this::unconfirmed;
      region = new SimRegion(
          scheduler, oracle, SimFaults.bad(), DISKS.next(), RegionHostConfig.defaults());
      voters = region.group.seed().membership().voters();
      clients = new SimClients(region, 2 * MILLISECOND);
    }

    void run() {
      changeLeaders();
      clients.start(6, 40);
      voters.forEach(voter -> read());
      scheduler.runFor(1_500 * MILLISECOND);
      over = true;
      clients.stop();
      scheduler.runFor(4_000 * MILLISECOND);
      new RegionInvariants(region, clients.attempts).check();
    }

    private void changeLeaders() {
      if (scheduler.chance(0.3)) {
        deposed = oracle.state();
        oracle.failOver();
      }
      region.group.electAny();
      if (!over) {
        scheduler.after(scheduler.pick(20 * MILLISECOND, 120 * MILLISECOND), this::changeLeaders);
      }
    }

    private Optional<OracleState> unconfirmed() {
      OracleState now = oracle.state();
      if (scheduler.chance(0.3)) {
        return Optional.of(
            flaw == Flaw.TERM_NOT_COMPARED ? now.withRevision(deposed.revision()) : deposed);
      }
      if (flaw == Flaw.REVISION_AFTER_READ_INDEX && scheduler.chance(0.2)) {
        // The read gets the revision with which PD will respond, as if both requests simply ran in
        // parallel.
        return Optional.of(now.withRevision(oracle.delayNextCurrent()));
      }
      return Optional.of(now);
    }

    /** Plays the gateway of a store. Its request may go to a leader that was replaced long ago. */
    private void read() {
      ReplicaId own = voters.get(scheduler.random().nextInt(voters.size()));
      WitnessedTerm early = region.group.witness(own).toWire(0);
      scheduler.after(scheduler.pick(0, 40 * MILLISECOND), () -> {
        Request.Builder request = Request.newBuilder()
            .setRange(RangeRequest.newBuilder()
                .setRange(Wire.range(region.descriptor.range()))
                .setRevision(oracle.revision())
                .setBelowCompacted(true))
            .setWitness(
                flaw == Flaw.WITNESS_BEFORE_REVISION
                    ? early
                    : region.group.witness(own).toWire(0));
        if (!over) {
          var _ = clients.send(request, (int) scheduler.pick(1, region.stores()), this::read);
        }
      });
    }
  }
}

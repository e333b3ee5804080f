package io.quorate.datamove.transfer;

import io.quorate.api.Internal;
import io.quorate.client.CopyClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.BarrierConflicts;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.CopyChange;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.InboundCopy.Phase;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a namespace closed to other clients while this process fills it. The state is in PD, and
 * outlives the process. A later run takes it over; the stores then refuse the client of this one.
 * Not thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class CopyRun implements AutoCloseable {

  /** A run has at most 18 digits. */
  private static final long RUN_LIMIT = 1L << 59;

  private final QuorateClient client;
  private InboundCopy state;

  private CopyRun(QuorateClient client, InboundCopy state) {
    this.client = client;
    this.state = state;
  }

  /** Returns the current or the last copy into the namespace of a client. */
  public static InboundCopy stateOf(QuorateClient target) {
    return target.placement().history().show().join().getCopy();
  }

  /** Returns the GC barriers of all processes that have migrated into a namespace. */
  public static List<HeldBarrier> migrationBarriers(QuorateClient target) {
    return target.placement().history().show().join().getBarriersList().stream()
        .filter(barrier -> BarrierConflicts.isMigration(barrier.getName()))
        .toList();
  }

  public static void releaseMigrationBarriers(QuorateClient target) {
    migrationBarriers(target)
        .forEach(
            barrier -> target.placement().history().release(barrier.getName()).join());
  }

  /**
   * Closes the namespace of a client, or takes it over.
   *
   * @param expected its state; the call fails if it has another one
   * @param next without the run
   */
  public static CopyRun begin(
      QuorateClient target,
      InboundCopy expected,
      InboundCopy.Builder next,
      Consumer<String> progress) {
    Retries retries = new Retries(progress);
    InboundCopy own = next.setRun(new SecureRandom().nextLong(InboundCopies.ANY_RUN + 1, RUN_LIMIT))
        .build();
    retries.join(() -> target.placement().history().changeCopy(change(expected, own)));
    return new CopyRun(CopyClients.ofRun(target, own.getRun()), own);
  }

  /** Returns a run that leaves the namespace open. */
  public static CopyRun withoutClosing(QuorateClient target) {
    return new CopyRun(
        CopyClients.ofRun(target, InboundCopies.NO_RUN), InboundCopy.getDefaultInstance());
  }

  private static CopyChange change(InboundCopy expected, InboundCopy next) {
    return CopyChange.newBuilder().setExpected(expected).setNext(next).build();
  }

  /** Returns the client for all writes of the copy. It is closed with the run. */
  public QuorateClient client() {
    return client;
  }

  /** Returns whether this run has closed the namespace at its start. */
  public boolean hasClosed() {
    return state.getRun() != InboundCopies.NO_RUN;
  }

  public Phase phase() {
    return state.getPhase();
  }

  /** Returns whether another run has taken the namespace over. */
  public boolean isSuperseded() {
    return hasClosed() && stateOf(client).getRun() != state.getRun();
  }

  /** Returns the change that enters a phase. */
  public CopyChange changeTo(Phase phase) {
    return change(state, state.toBuilder().setPhase(phase).build());
  }

  /** Enters a phase, or fails if the run is superseded. May be repeated. */
  public void enter(Phase phase) {
    if (hasClosed() && phase != state.getPhase()) {
      apply(changeTo(phase));
    }
  }

  /**
   * Returns the change that opens the namespace after a complete restore.
   *
   * @param firstRevision the first one after those of the source
   */
  public CopyChange completion(long firstRevision) {
    return change(
        state,
        state.toBuilder().setPhase(Phase.OPEN).setFirstRevision(firstRevision).build());
  }

  /** Applies the {@link #completion}. May be repeated. */
  public void complete(long firstRevision) {
    if (hasClosed()) {
      apply(completion(firstRevision));
    }
  }

  /** Opens the namespace, which is no copy of the source. May be repeated. */
  public void giveUp() {
    if (hasClosed()) {
      apply(abandonment());
    }
  }

  /** Returns the change that {@link #giveUp} applies. */
  public CopyChange abandonment() {
    return change(state, state.toBuilder().setPhase(Phase.OPEN).clearSource().build());
  }

  /** Leaves the closed namespace to a restore of any source. May be repeated. */
  public void forgetSource() {
    apply(change(state, state.toBuilder().clearSource().build()));
  }

  private void apply(CopyChange change) {
    client.placement().history().changeCopy(change).join();
    state = change.getNext();
  }

  /** Closes the client. The namespace keeps its state. */
  @Override
  public void close() {
    client.close();
  }
}

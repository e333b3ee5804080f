package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.txn.CommitEvent.CommitRefused;
import io.quorate.client.txn.CommitEvent.Committed;
import io.quorate.client.txn.CommitEvent.Conflicted;
import io.quorate.client.txn.CommitEvent.HeartbeatDue;
import io.quorate.client.txn.CommitEvent.HeartbeatRefused;
import io.quorate.client.txn.CommitEvent.Locked;
import io.quorate.client.txn.CommitEvent.LocksGone;
import io.quorate.client.txn.CommitEvent.LocksStay;
import io.quorate.client.txn.CommitEvent.Moved;
import io.quorate.client.txn.CommitEvent.PauseOver;
import io.quorate.client.txn.CommitEvent.Prewritten;
import io.quorate.client.txn.CommitEvent.Pushed;
import io.quorate.client.txn.CommitEvent.Refused;
import io.quorate.client.txn.CommitEvent.RevisionAssigned;
import io.quorate.client.txn.CommitEvent.RolledBack;
import io.quorate.client.txn.CommitEvent.Silent;
import io.quorate.client.txn.CommitEvent.TimeUp;
import io.quorate.client.txn.CommitEvent.Unstamped;
import io.quorate.client.txn.CommitEvent.Vanished;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.client.txn.CommitStep.Decide;
import io.quorate.client.txn.CommitStep.Done;
import io.quorate.client.txn.CommitStep.NotDone;
import io.quorate.client.txn.CommitStep.Refusal;
import io.quorate.client.txn.CommitStep.Unknown;
import io.quorate.client.txn.CommitStep.Verdict;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Commits one attempt of a transaction whose reads and writes are known (Percolator, OSDI 2010,
 * section 2.2, with additional locks on the reads). Pure: it receives events and returns steps.
 * Owned by one session. Not thread-safe.
 *
 * @hidden
 */
@Internal
/*
 * PREWRITING --all locked--> STAMPING --revision--> COMMITTING --primary committed--> FINISHING --> ENDED
 *      |                      |  ^------ pushed -----|
 *      +-- conflict, refusal, deadline --> ABORTING <-- rolled back by others
 *
 * Two rules make this correct. First, nothing is rolled back while a commit of the primary may be in progress. The
 * phase COMMITTING leads to ABORTING or to another revision only after the primary's region has reported that it did
 * not commit and never will at that revision. Second, of two transactions in conflict only the older one waits while it
 * holds locks, and the younger one releases its locks (wait-die, Rosenkrantz et al., TODS 1978). So there is no
 * deadlock, and one of them continues.
 */
public final class Coordinator {
  /**
   * A wait with locks gives a turn at one key only, and others may lock the next key meanwhile. So
   * after this many waits the transaction releases its locks, and queues for all its keys.
   */
  private static final int MAX_PAUSES = 2;

  private enum Phase {
    PREWRITING,
    REQUESTING_REVISION,
    COMMITTING,
    FINISHING,
    ABORTING,
    ENDED
  }

  private enum PartState {
    /** A request for the part is in progress, or its conflicting locks are being resolved. */
    REQUESTED,
    /** Locked. */
    HELD,
    /** Committed or rolled back. */
    SETTLED,
    /** Abandoned. Transactions that meet its locks will resolve them. */
    LEFT
  }

  /** A part and its state. */
  private static final class Slot {
    final Part part;
    PartState state = PartState.REQUESTED;
    int repeats;
    int pauses;
    /**
     * The region has refused the last prewrite, and every earlier request had a response. So the
     * part has no locks.
     */
    boolean untouched;

    boolean silent;

    Slot(Part part) {
      this.part = part;
    }
  }

  private final TransactionId self;
  private final Bytes primary;
  private final int maxRepeats;
  private final Map<Integer, Slot> slots = new LinkedHashMap<>();
  private final List<CommitStep> steps = new ArrayList<>();
  private Phase phase = Phase.PREWRITING;
  private int lastNumber;
  private long minCommit;
  private long revision;
  private boolean lastAgent;
  private boolean late;
  private boolean decided;
  private @Nullable Verdict verdict;

  /**
   * Creates a coordinator that has not started.
   *
   * @param self must have a primary key that the transaction writes
   * @param maxRepeats maximum number of retries of a request without a response or after resolved
   *     locks; 0 or more
   */
  public Coordinator(TransactionId self, int maxRepeats) {
    this.self = self;
    this.primary = self.primary();
    this.maxRepeats = maxRepeats;
  }

  /**
   * Starts the commit. The parts together form the transaction, and one of them writes the primary
   * key.
   */
  public List<CommitStep> begin(List<Part> parts) {
    return begin(parts, /* lastAgent= */ false);
  }

  /**
   * @param lastAgent whether the part of the primary key is never locked. It is committed in one
   *     phase when all other parts are locked
   */
  List<CommitStep> begin(List<Part> parts, boolean lastAgent) {
    if (lastNumber > 0 || parts.stream().noneMatch(part -> part.writes(primary))) {
      throw new IllegalStateException("started twice, or without the primary key " + primary);
    }
    this.lastAgent = lastAgent;
    for (Part part : parts) {
      Slot slot = add(part);
      if (lastAgent && part.writes(primary)) {
        slot.state = PartState.HELD;
        slot.untouched = true;
      } else {
        prewrite(slot);
      }
    }
    if (lastAgent && parts.size() == 1) {
      requestRevision();
    }
    return taken();
  }

  /** Returns the current parts, in any order. */
  List<Part> parts() {
    return slots.values().stream().map(slot -> slot.part).toList();
  }

  /** Returns whether the attempt has ended and no further step will follow. */
  public boolean ended() {
    return phase == Phase.ENDED;
  }

  /** Processes an event and returns the next steps. */
  public List<CommitStep> on(CommitEvent event) {
    switch (event) {
      case TimeUp time -> onTimeUp(time.why());
      case RevisionAssigned assigned -> onRevisionAssigned(assigned.revision());
      case Unstamped _ -> onRevisionFailed();
      case HeartbeatDue _ -> onHeartbeatDue();
      case HeartbeatRefused _ -> onHeartbeatRefused();
      case Moved moved -> onMoved(moved);
      case Silent silent -> onSilent(slots.get(silent.part()), silent.why());
      default -> {
        switch (phase) {
          case PREWRITING, REQUESTING_REVISION -> beforeCommit(event);
          case COMMITTING -> whileCommitting(event);
          case FINISHING -> whileFinishing(event);
          case ABORTING -> whileAborting(event);
          case ENDED -> {}
        }
      }
    }
    return taken();
  }

  private List<CommitStep> taken() {
    List<CommitStep> taken = List.copyOf(steps);
    steps.clear();
    return taken;
  }

  private Slot add(Part part) {
    Slot slot = new Slot(part.numbered(++lastNumber));
    slots.put(lastNumber, slot);
    return slot;
  }

  private Slot primarySlot() {
    for (Slot slot : slots.values()) {
      if (slot.part.writes(primary)) {
        return slot;
      }
    }
    throw new IllegalStateException("no region writes the primary key " + primary);
  }

  private void beforeCommit(CommitEvent event) {
    recordRefusal(event);
    if (event instanceof Prewritten prewritten) {
      onPrewritten(prewritten);
    } else if (event instanceof Locked locked) {
      Slot slot = slots.get(locked.part());
      if (slot != null && slot.state == PartState.REQUESTED) {
        steps.add(new CommitStep.Resolve(locked.part(), locked.locks()));
      }
    } else if (event instanceof LocksGone gone) {
      Slot slot = slots.get(gone.part());
      if (slot != null && slot.state == PartState.REQUESTED) {
        if (slot.repeats++ < maxRepeats) {
          prewrite(slot);
        } else {
          abort(new Conflict("locks of other transactions keep changing", List.of()));
        }
      }
    } else if (event instanceof LocksStay stay) {
      Slot slot = slots.get(stay.part());
      if (slot != null && slot.state == PartState.REQUESTED) {
        onLocksStay(slot, stay.locks());
      }
    } else if (event instanceof PauseOver over) {
      Slot slot = slots.get(over.part());
      if (slot != null && slot.state == PartState.REQUESTED) {
        prewrite(slot);
      }
    } else if (event instanceof Conflicted conflicted && slots.containsKey(conflicted.part())) {
      abort(new Conflict(conflicted));
    } else if (event instanceof Refused refused && slots.containsKey(refused.part())) {
      abort(new Refusal(refused.code(), refused.message()));
    }
  }

  private void onLocksStay(Slot slot, List<ForeignLock> locks) {
    if (!locks.stream().allMatch(lock -> self.isOlderThan(lock.owner()))) {
      abort(new Conflict("an older transaction holds a lock", locks));
    } else if (slot.pauses >= MAX_PAUSES) {
      abort(new Conflict("other transactions keep holding locks", locks));
    } else {
      steps.add(new CommitStep.Pause(slot.part.number(), locks, slot.pauses++));
    }
  }

  private void prewrite(Slot slot) {
    slot.untouched = false;
    steps.add(new CommitStep.Prewrite(slot.part));
  }

  private void recordRefusal(CommitEvent event) {
    int part = event instanceof Locked locked
        ? locked.part()
        : event instanceof Conflicted conflicted
            ? conflicted.part()
            : event instanceof Refused refused ? refused.part() : 0;
    Slot slot = slots.get(part);
    if (slot != null && slot.state == PartState.REQUESTED) {
      slot.untouched = !slot.silent;
    }
  }

  private void onPrewritten(Prewritten prewritten) {
    Slot slot = slots.get(prewritten.part());
    if (slot == null || slot.state != PartState.REQUESTED || phase != Phase.PREWRITING) {
      return;
    }
    slot.state = PartState.HELD;
    slot.untouched = false;
    slot.repeats = 0;
    if (slots.values().stream().allMatch(each -> each.state == PartState.HELD)) {
      requestRevision();
    }
  }

  private void requestRevision() {
    phase = lastAgent ? Phase.COMMITTING : Phase.REQUESTING_REVISION;
    steps.add(
        lastAgent
            ? new CommitStep.CommitPrimary(primarySlot().part, 0)
            : new CommitStep.RequestRevision());
  }

  private void onRevisionAssigned(long number) {
    if (phase != Phase.REQUESTING_REVISION) {
      return;
    }
    if (number < minCommit) {
      steps.add(new CommitStep.RequestRevision());
      return;
    }
    revision = number;
    phase = Phase.COMMITTING;
    steps.add(new CommitStep.CommitPrimary(primarySlot().part, revision));
  }

  private void onRevisionFailed() {
    if (phase == Phase.REQUESTING_REVISION) {
      steps.add(new CommitStep.RequestRevision());
    }
  }

  private void whileCommitting(CommitEvent event) {
    Slot slot = primarySlot();
    int number = slot.part.number();
    if (event instanceof Committed committed && committed.part() == number) {
      slot.state = PartState.SETTLED;
      phase = Phase.FINISHING;
      revision = committed.revision();
      decide(new Done(revision));
      for (Slot other : slots.values()) {
        if (other != slot) {
          other.state = PartState.REQUESTED;
          steps.add(new CommitStep.Commit(other.part, revision));
        }
      }
      finishIfSettled();
    } else if (lastAgent && verdict == null) {
      // A refusal need not bind an earlier copy of the request. A rollback at the primary does.
      verdict = refusalOf(event, number);
      if (verdict != null) {
        rollBackLastAgent(slot);
      }
    } else if (verdict != null && event instanceof RolledBack back && back.part() == number) {
      abort(verdict);
    } else if (event instanceof Pushed pushed
        && pushed.part() == number
        && pushed.revision() == revision) {
      minCommit = Math.max(minCommit, pushed.minCommit());
      if (late) {
        abort(new NotDone("deadline exceeded"));
      } else {
        requestRevision();
      }
    } else if (event instanceof CommitRefused refused && refused.part() == number) {
      abort(new Conflict(refused.why(), List.of()));
    } else if (event instanceof Vanished vanished && vanished.part() == number) {
      decide(new Unknown("the region of the primary key has deleted the transaction record"));
      phase = Phase.ENDED;
    } else if (event instanceof Refused refused && refused.part() == number) {
      // This request was not executed, but an earlier one without a response may have been.
      decide(new Unknown(refused.message()));
      phase = Phase.ENDED;
    }
  }

  /** Names only the primary key: the others have no locks, and may have left its region. */
  private void rollBackLastAgent(Slot slot) {
    steps.add(new CommitStep.RollBack(slot.part.keeping(write -> write.key().equals(primary))));
  }

  private static @Nullable Verdict refusalOf(CommitEvent event, int part) {
    if (event instanceof Locked locked && locked.part() == part) {
      return new Conflict("another transaction holds a lock", locked.locks());
    }
    if (event instanceof Conflicted conflicted && conflicted.part() == part) {
      return new Conflict(conflicted);
    }
    return event instanceof Refused refused && refused.part() == part
        ? new Refusal(refused.code(), refused.message())
        : null;
  }

  private void whileFinishing(CommitEvent event) {
    if (event instanceof Committed committed) {
      settle(slots.get(committed.part()), PartState.SETTLED);
    } else if (event instanceof Refused refused) {
      settle(slots.get(refused.part()), PartState.LEFT);
    }
  }

  private void whileAborting(CommitEvent event) {
    if (event instanceof RolledBack rolledBack) {
      settle(slots.get(rolledBack.part()), PartState.SETTLED);
    } else if (event instanceof Refused refused) {
      settle(slots.get(refused.part()), PartState.LEFT);
    }
  }

  private void settle(@Nullable Slot slot, PartState as) {
    if (slot != null && slot.state == PartState.REQUESTED) {
      slot.state = as;
      finishIfSettled();
    }
  }

  private void abort(Verdict why) {
    phase = Phase.ABORTING;
    verdict = why;
    for (Slot slot : slots.values()) {
      slot.state = slot.untouched ? PartState.SETTLED : PartState.REQUESTED;
      slot.repeats = 0;
      if (!slot.untouched) {
        steps.add(new CommitStep.RollBack(slot.part));
      }
    }
    if (late || why instanceof NotDone) {
      decide(why);
    }
    finishIfSettled();
  }

  private void finishIfSettled() {
    boolean all = true;
    for (Slot slot : slots.values()) {
      if (slot.state == PartState.REQUESTED) {
        return;
      }
      all &= slot.state == PartState.SETTLED;
    }
    if (phase == Phase.ABORTING && verdict != null) {
      decide(verdict);
    } else if (all) {
      steps.add(new CommitStep.Forget());
    }
    phase = Phase.ENDED;
  }

  private void decide(Verdict now) {
    if (!decided) {
      decided = true;
      steps.add(new Decide(now));
    }
  }

  private void onTimeUp(String reason) {
    late = true;
    switch (phase) {
      case PREWRITING, REQUESTING_REVISION -> abort(new NotDone("not committed: " + reason));
      case COMMITTING ->
        decide(
            new Unknown("the region of the primary key did not respond to the commit: " + reason));
      case ABORTING -> {
        if (verdict != null) {
          decide(verdict);
        }
      }
      case FINISHING, ENDED -> {}
    }
  }

  private void onHeartbeatDue() {
    boolean lives = phase == Phase.PREWRITING
        || phase == Phase.REQUESTING_REVISION
        || phase == Phase.COMMITTING;
    if (lives && (phase != Phase.PREWRITING || primarySlot().state == PartState.HELD)) {
      steps.add(new CommitStep.SendHeartbeat());
    }
  }

  private void onHeartbeatRefused() {
    if (phase == Phase.PREWRITING || phase == Phase.REQUESTING_REVISION) {
      abort(new Conflict("rolled back by another transaction", List.of()));
    }
  }

  private void onMoved(Moved moved) {
    Slot slot = slots.get(moved.part());
    if (slot == null || phase == Phase.ENDED || slot.state == PartState.SETTLED) {
      return;
    }
    if (lastAgent && phase == Phase.COMMITTING && slot.part.writes(primary)) {
      // Without locks, the keys of a last agent are atomic only in one log entry.
      if (verdict == null) {
        verdict = new Conflict("the region of the hot keys was split", List.of());
      }
      rollBackLastAgent(slot);
      return;
    }
    boolean wasHeld = phase == Phase.REQUESTING_REVISION || phase == Phase.COMMITTING;
    slots.remove(moved.part());
    for (Part piece : moved.pieces()) {
      Slot fresh = add(piece);
      fresh.repeats = slot.repeats;
      fresh.silent = slot.silent;
      if (wasHeld || (phase == Phase.PREWRITING && slot.state == PartState.HELD)) {
        fresh.state = PartState.HELD;
      }
      if (phase != Phase.COMMITTING || fresh.part.writes(primary)) {
        request(fresh);
      }
    }
  }

  /** Sends the request of the current phase for one part again. */
  private void request(Slot slot) {
    switch (phase) {
      case PREWRITING -> {
        if (slot.state == PartState.REQUESTED) {
          prewrite(slot);
        }
      }
      case COMMITTING -> steps.add(new CommitStep.CommitPrimary(slot.part, revision));
      case FINISHING -> steps.add(new CommitStep.Commit(slot.part, revision));
      case ABORTING -> steps.add(new CommitStep.RollBack(slot.part));
      case REQUESTING_REVISION, ENDED -> {}
    }
  }

  private void onSilent(@Nullable Slot slot, String reason) {
    if (slot == null
        || phase == Phase.REQUESTING_REVISION
        || phase == Phase.ENDED
        || (phase != Phase.COMMITTING && slot.state != PartState.REQUESTED)
        || (phase == Phase.COMMITTING && !slot.part.writes(primary))) {
      return;
    }
    slot.silent = true;
    boolean again = slot.repeats++ < maxRepeats;
    if (phase == Phase.COMMITTING) {
      if (again && !late && !lastAgent) {
        request(slot);
      } else {
        decide(new Unknown(reason));
        phase = Phase.ENDED;
      }
    } else if (again) {
      request(slot);
    } else if (phase == Phase.PREWRITING) {
      abort(new NotDone(reason));
    } else {
      settle(slot, PartState.LEFT);
    }
  }
}

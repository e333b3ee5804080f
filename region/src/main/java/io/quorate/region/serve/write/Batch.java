package io.quorate.region.serve.write;

import io.quorate.model.Bytes;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Txn;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.oracle.RevisionBatch;
import io.quorate.region.order.Footprint;
import io.quorate.region.order.InFlightBatch;
import io.quorate.region.order.TouchedKeys;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.HintReader;
import io.quorate.region.storage.format.HeadHints;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes that share one log entry, from the request for their revisions to their outcomes. Owned by
 * the region's mailbox.
 */
final class Batch {
  /** Progress of a batch. */
  enum Stage {
    REQUESTING_REVISIONS,
    REVISIONS_ASSIGNED,
    PROPOSED,
    /** The outcome of the proposal is unknown. */
    UNKNOWN,
    /** The batch was applied completely, or no part of it can be applied any more. */
    OVER
  }

  private static final Command NOTHING = new Txn(List.of(), List.of(), List.of());

  final List<Call> calls;
  final InFlightBatch inFlightBatch;
  /** Time of the request for revisions, on the host's clock. */
  final long startNanos;
  /** Start time of the current stage, on the host's clock. */
  long since;

  /** Position among the batches that this replica has started, from 1. */
  long number;

  Stage stage = Stage.REQUESTING_REVISIONS;
  private @Nullable RevisionBatch revisionBatch;
  /** The proposed calls, in the order of the entry's commands. */
  List<Call> proposed = List.of();

  final JoinedRetries retries = new JoinedRetries();

  private HeadHints hints = HeadHints.NONE;

  // Built when mayChange first needs them.
  private @Nullable TouchedKeys namedKeys;
  private @Nullable List<Long> endedLeases;

  /**
   * @param calls commands in order; an empty list creates a fence, an entry that changes nothing
   */
  Batch(List<Call> calls, InFlightBatch inFlightBatch, long now) {
    this.calls = calls;
    this.inFlightBatch = inFlightBatch;
    this.startNanos = now;
    this.since = now;
  }

  /**
   * Returns whether the batch really may change a key for which {@link #inFlightBatch} blocks
   * reads. That takes the deletion of a lease's keys for a write of all keys.
   *
   * @param mayHaveLease returns whether the key may be attached to a lease
   */
  boolean mayChange(Footprint key, LongPredicate mayHaveLease) {
    List<Long> ended = endedLeases;
    if (ended == null) {
      ended = new ArrayList<>(0);
      for (Call call : calls) {
        if (call.command() instanceof LeaseKeyCommand.DeleteKeys delete) {
          ended.add(delete.id());
        }
      }
      endedLeases = ended;
    }
    return ended.isEmpty()
        || ended.stream().anyMatch(mayHaveLease::test)
        || namedKeys().intersects(key);
  }

  private TouchedKeys namedKeys() {
    TouchedKeys named = namedKeys;
    if (named == null) {
      named = new TouchedKeys(calls.stream()
          .map(Call::command)
          .filter(command -> !(command instanceof LeaseKeyCommand.DeleteKeys))
          .map(Footprint::writesOf)
          .toList());
      namedKeys = named;
    }
    return named;
  }

  boolean isFence() {
    return calls.isEmpty();
  }

  void enter(Stage next, long now) {
    stage = next;
    since = now;
  }

  /** Returns whether the batch needs revisions: if a command takes a new one, or for a fence. */
  static boolean needsRevisions(List<Call> calls) {
    for (Call call : calls) {
      if (LoggedCommand.needsRevision(call.command())) {
        return true;
      }
    }
    return calls.isEmpty();
  }

  boolean hasOutcomeHandler() {
    for (Call call : calls) {
      if (call.outcomeHandler() != null) {
        return true;
      }
    }
    return false;
  }

  boolean hasRevisions() {
    return revisionBatch != null;
  }

  void assignRevisions(RevisionBatch drawn) {
    revisionBatch = drawn;
    inFlightBatch.onRevisionsAssigned(drawn.first(), drawn.last());
  }

  RevisionBatch revisionBatch() {
    RevisionBatch drawn = revisionBatch;
    if (drawn == null) {
      throw new IllegalStateException("the batch has no revisions assigned");
    }
    return drawn;
  }

  /**
   * Returns the log command of the call at the given position; see {@link IdempotencyKey#proposed}.
   */
  LoggedCommand command(int place, long epochVersion, long lastingFrom) {
    Call call = calls.get(place);
    Command command = call.command();
    if (!LoggedCommand.needsRevision(command)) {
      return new LoggedCommand(0, epochVersion, IdempotencyKey.NONE, command);
    }
    RevisionBatch drawn = revisionBatch();
    // PD sent the compacted revision together with the revisions, after the command had arrived.
    // Reads below it are refused.
    Command checked =
        command instanceof Txn txn ? txn.refusingBelow(drawn.state().compacted()) : command;
    return new LoggedCommand(
        drawn.first() + place, epochVersion, call.idempotencyKey().proposed(lastingFrom), checked);
  }

  /** Returns the command of a fence, which changes nothing. */
  LoggedCommand fence(long epochVersion) {
    return new LoggedCommand(revisionBatch().first(), epochVersion, IdempotencyKey.NONE, NOTHING);
  }

  /**
   * Lets the mailbox read the heads of the puts and compares while PD assigns the revisions. A
   * failed read stops the replica, as in apply.
   */
  void requestHints(RegionContext context) {
    List<Bytes> keys = new ArrayList<>(calls.size());
    for (Call call : calls) {
      Bytes key = HeadHints.key(call.command());
      if (key != null) {
        keys.add(key);
      }
    }
    HintReader reader = context.store().hints();
    if (reader.isWorthReading(keys.size())) {
      context.post(() -> hints = reader.read(keys));
    }
  }

  /** Encodes the log entry, with the hints that were read. */
  byte[] encode(LogCommands entry) {
    return LogCodec.encodeHinted(new HintedCommands(entry, hints.encode(entry.commands())));
  }
}

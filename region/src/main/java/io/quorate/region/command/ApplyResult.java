package io.quorate.region.command;

import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.transaction.LockChange;
import java.util.ArrayList;
import java.util.List;

/**
 * All effects of one applied command.
 *
 * @param mutations versions to write, in order; empty unless the outcome is {@link Outcome.Done}
 * @param leases changes of lease records and of the index from leases to keys
 * @param locks changes of transaction locks and records
 * @param outcome outcome that the caller receives
 * @param deletions tombstones that are not among the mutations, in order; see
 *     {@link RegionView#writeBudget}
 */
public record ApplyResult(
    List<Mutation> mutations,
    List<LeaseChange> leases,
    List<LockChange> locks,
    Outcome outcome,
    List<BulkDeletion> deletions) {
  public ApplyResult {
    mutations = List.copyOf(mutations);
    leases = List.copyOf(leases);
    locks = List.copyOf(locks);
    deletions = List.copyOf(deletions);
  }

  /** Creates a result that lists all its versions. */
  public ApplyResult(
      List<Mutation> mutations, List<LeaseChange> leases, List<LockChange> locks, Outcome outcome) {
    this(mutations, leases, locks, outcome, List.of());
  }

  /** Creates the result of a command that concerns no transaction. */
  public ApplyResult(List<Mutation> mutations, List<LeaseChange> leases, Outcome outcome) {
    this(mutations, leases, List.of(), outcome);
  }

  /** Creates the result of a command that concerns neither leases nor transactions. */
  public ApplyResult(List<Mutation> mutations, Outcome outcome) {
    this(mutations, List.of(), outcome);
  }

  /** Returns whether the command writes a version. */
  public boolean writes() {
    return !mutations.isEmpty() || deletions.stream().anyMatch(deletion -> deletion.keys() > 0);
  }

  /** Returns the same result with the write's idempotency key on every mutation. */
  ApplyResult withIdempotencyKey(IdempotencyKey idempotencyKey) {
    if (mutations.isEmpty()) {
      return this;
    }
    List<Mutation> named = new ArrayList<>(mutations.size());
    for (Mutation mutation : mutations) {
      named.add(
          new Mutation(mutation.key(), mutation.version(), idempotencyKey, mutation.omitsValue()));
    }
    return new ApplyResult(named, leases, locks, outcome, deletions);
  }

  /** Creates the result of a command that writes no version. */
  public static ApplyResult ofLocks(List<LockChange> locks, Outcome outcome) {
    return new ApplyResult(List.of(), List.of(), locks, outcome);
  }

  public static ApplyResult refused(Refusal refusal) {
    return new ApplyResult(List.of(), new Outcome.Refused(refusal));
  }
}

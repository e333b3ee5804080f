package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * An etcd transaction: if, then, else. All compares and checks, including nested ones, are
 * evaluated on the state before the transaction. Then the operations of the chosen branches run in
 * order, and each sees the writes of earlier ones.
 *
 * @param compares conditions that must all hold
 * @param success operations if they hold
 * @param failure operations otherwise
 */
public record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
    implements Command {
  public Txn {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  @Override
  public int weight() {
    int weight = 48;
    for (Compare compare : compares) {
      weight += 32
          + compare.range().start().length()
          + compare.range().end().length()
          + compare.value().length();
    }
    return weight + operations().mapToInt(Operation::weight).sum();
  }

  @Override
  public boolean addsData() {
    return operations().anyMatch(Operation::addsData);
  }

  @Override
  public Optional<Refusal> malformed() {
    return Validation.checkTxn(this);
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {
    operations().forEach(operation -> operation.addLeased(to));
  }

  private Stream<Operation> operations() {
    return Stream.concat(success.stream(), failure.stream());
  }

  @Override
  public boolean within(KeyRange range) {
    for (Compare compare : compares) {
      if (!compare.range().isEmpty() && !range.contains(compare.range())) {
        return false;
      }
    }
    return allWithin(success, range) && allWithin(failure, range);
  }

  private static boolean allWithin(List<Operation> operations, KeyRange range) {
    for (Operation operation : operations) {
      if (!operation.within(range)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a read in any branch {@linkplain Read#endsEarlyInReverse ends early}. */
  boolean hasLimitedReverseRead() {
    return hasLimitedReverseRead(success) || hasLimitedReverseRead(failure);
  }

  private static boolean hasLimitedReverseRead(List<Operation> operations) {
    for (Operation operation : operations) {
      if ((operation instanceof Read read && Read.endsEarlyInReverse(read.query()))
          || (operation instanceof Txn txn && txn.hasLimitedReverseRead())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether no branch can write. */
  public boolean isReadOnly() {
    return readsOnly(success) && readsOnly(failure);
  }

  private static boolean readsOnly(List<Operation> operations) {
    for (Operation operation : operations) {
      boolean reads =
          operation instanceof Read || (operation instanceof Txn txn && txn.isReadOnly());
      if (!reads) {
        return false;
      }
    }
    return true;
  }

  /**
   * Replaces all reads below the compacted revision with operations that refuse the transaction
   * when executed. Returns this transaction if there are none.
   */
  public Txn refusingBelow(long compacted) {
    return readsBelow(compacted)
        ? new Txn(compares, refusing(success, compacted), refusing(failure, compacted))
        : this;
  }

  /** Returns whether a read in any branch names an older revision. */
  public boolean readsBelow(long revision) {
    return readsBelow(success, revision) || readsBelow(failure, revision);
  }

  private static boolean readsBelow(List<Operation> operations, long compacted) {
    for (Operation operation : operations) {
      if (isBelow(operation, compacted)
          || (operation instanceof Txn txn && txn.readsBelow(compacted))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isBelow(Operation operation, long compacted) {
    return operation instanceof Read read
        && read.query().revision() > 0
        && read.query().revision() < compacted;
  }

  private static List<Operation> refusing(List<Operation> operations, long compacted) {
    List<Operation> result = new ArrayList<>(operations.size());
    for (Operation operation : operations) {
      if (operation instanceof Txn txn) {
        result.add(txn.refusingBelow(compacted));
      } else {
        result.add(
            isBelow(operation, compacted) && operation instanceof Read read
                ? new BelowCompacted(read.query().range(), compacted)
                : operation);
      }
    }
    return result;
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Path path = decide(view);
    Optional<Refusal> refusal = path.check(view, applyPosition);
    if (refusal.isPresent()) {
      return ApplyResult.refused(refusal.get());
    }
    CommandExecution commandExecution = CommandExecution.ofMany(view, applyPosition);
    return commandExecution.finish(path.run(commandExecution));
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    compares.forEach(compare -> to.accept(compare.range()));
    success.forEach(operation -> operation.addTouched(to));
    failure.forEach(operation -> operation.addTouched(to));
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    success.forEach(operation -> operation.addWritten(to));
    failure.forEach(operation -> operation.addWritten(to));
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return decide(before).check(before, applyPosition);
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    return decide(commandExecution.before()).run(commandExecution);
  }

  /** Chooses the branches for this state. */
  Path decide(RegionView before) {
    boolean succeeded = true;
    for (Compare compare : compares) {
      if (!compare.holds(before)) {
        succeeded = false;
        break;
      }
    }
    List<Operation> taken = succeeded ? success : failure;
    List<Path> nested = new ArrayList<>();
    for (Operation operation : taken) {
      if (operation instanceof Txn txn) {
        nested.add(txn.decide(before));
      }
    }
    return new Path(succeeded, taken, nested);
  }

  /**
   * The chosen branches.
   *
   * @param succeeded whether all compares held
   * @param operations operations of the chosen branch
   * @param nested chosen branches of the nested transactions, in order
   */
  record Path(boolean succeeded, List<Operation> operations, List<Path> nested) {
    Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
      int inner = 0;
      for (Operation operation : operations) {
        Optional<Refusal> refusal = operation instanceof Txn
            ? nested.get(inner++).check(before, applyPosition)
            : operation.check(before, applyPosition);
        if (refusal.isPresent()) {
          return refusal;
        }
      }
      return Optional.empty();
    }

    Result run(CommandExecution commandExecution) {
      List<Result> results = new ArrayList<>(operations.size());
      int inner = 0;
      for (Operation operation : operations) {
        results.add(
            operation instanceof Txn
                ? nested.get(inner++).run(commandExecution)
                : operation.run(commandExecution));
      }
      return new Result.TxnDone(succeeded, results);
    }
  }
}

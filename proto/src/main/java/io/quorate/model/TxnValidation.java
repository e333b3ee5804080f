package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Validates a transaction without data, as etcd does (etcd server/etcdserver/api/v3rpc/key.go,
 * checkTxnRequest and checkIntervals). The SDK and the regions each describe their own types in a
 * subclass, so that a transaction is refused alike in one region and over several. Stateless.
 *
 * @param <T> transaction
 * @param <O> operation of a branch
 * @param <R> refusal
 * @hidden
 */
@Internal
public abstract class TxnValidation<T, O, R> {
  /** Message for a put that keeps a deadline and also says something about a lease. */
  public static final String DEADLINE_WITH_LEASE =
      "quorate: a write that keeps the deadline also keeps the lease: remove the lease option";

  protected abstract List<KeyRange> compared(T txn);

  protected abstract List<O> success(T txn);

  protected abstract List<O> failure(T txn);

  /** Returns the operation as a transaction if it is one. */
  protected abstract Optional<T> nested(O operation);

  /** Validates an operation that is no transaction. */
  protected abstract Optional<R> checkOperation(O operation);

  /** Passes on the key that such an operation puts, or the range that it deletes. */
  protected abstract void addWrites(O operation, Consumer<Bytes> puts, Consumer<KeyRange> deletes);

  protected abstract R refusal(RefusalCode code, String message);

  /** Returns whether a range stands for the empty key. */
  public static boolean isKeyMissing(KeyRange range) {
    return range.start().isEmpty() && range.isSingle();
  }

  /** Returns the number of operations that count against the limit. */
  public final int operations(T txn) {
    return largestList(txn)
        + Stream.concat(success(txn).stream(), failure(txn).stream())
            .mapToInt(operation -> nested(operation).map(this::operations).orElse(0))
            .max()
            .orElse(0);
  }

  private int largestList(T txn) {
    return Math.max(
        compared(txn).size(), Math.max(success(txn).size(), failure(txn).size()));
  }

  /** Returns the refusal if the transaction is invalid under the default limit. */
  public final Optional<R> check(T txn) {
    return check(txn, Protocol.MAX_TXN_OPERATIONS);
  }

  /** Returns the refusal if the transaction is invalid. */
  public final Optional<R> check(T txn, int maxOperations) {
    return checkLevel(txn, maxOperations)
        .or(() -> writes(success(txn)).clash || writes(failure(txn)).clash
            ? Optional.of(refusal(
                RefusalCode.DUPLICATE_KEY, "etcdserver: duplicate key given in txn request"))
            : Optional.empty());
  }

  /**
   * The size of the largest list at each nesting level reduces the limit for the levels below it.
   */
  private Optional<R> checkLevel(T txn, int budget) {
    int largest = largestList(txn);
    if (largest > budget) {
      return Optional.of(refusal(
          RefusalCode.TOO_MANY_OPERATIONS, "etcdserver: too many operations in txn request"));
    }
    if (compared(txn).stream().anyMatch(TxnValidation::isKeyMissing)) {
      return Optional.of(refusal(RefusalCode.KEY_NOT_PROVIDED, "etcdserver: key is not provided"));
    }
    for (List<O> branch : List.of(success(txn), failure(txn))) {
      for (O operation : branch) {
        Optional<T> inner = nested(operation);
        Optional<R> refusal = inner.isPresent()
            ? checkLevel(inner.get(), budget - largest)
            : checkOperation(operation);
        if (refusal.isPresent()) {
          return refusal;
        }
      }
    }
    return Optional.empty();
  }

  private Writes writes(List<O> branch) {
    Writes all = new Writes();
    for (O operation : branch) {
      nested(operation)
          .ifPresentOrElse(
              inner -> all.either(writes(success(inner)), writes(failure(inner))),
              () -> addWrites(operation, all::put, all::delete));
    }
    return all;
  }

  /**
   * Keys put and ranges deleted on one path. Detects a key that is put twice, or put and deleted.
   */
  private static final class Writes {
    private final TreeSet<Bytes> puts = new TreeSet<>();
    private final RangeSet deletes = new RangeSet();
    private boolean clash;

    void put(Bytes key) {
      clash |= writes(key);
      puts.add(key);
    }

    void delete(KeyRange range) {
      clash |= puts(range);
      deletes.add(range);
    }

    /**
     * Adds two branches of which only one will run. They clash with the operations so far, but not
     * with each other.
     */
    void either(Writes left, Writes right) {
      clash |= clashes(left) || clashes(right);
      for (Writes branch : List.of(left, right)) {
        puts.addAll(branch.puts);
        branch.deletes.ranges().forEach(deletes::add);
      }
    }

    private boolean clashes(Writes other) {
      return other.clash
          || other.puts.stream().anyMatch(this::writes)
          || other.deletes.ranges().stream().anyMatch(this::puts);
    }

    private boolean writes(Bytes key) {
      return puts.contains(key) || deletes.overlaps(KeyRange.single(key));
    }

    private boolean puts(KeyRange range) {
      Bytes first = range.isEmpty() ? null : puts.ceiling(range.start());
      return first != null && range.contains(first);
    }
  }
}

package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.region.mvcc.RangeQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Validates requests without the state, before they enter the log (etcd server/etcdserver/api/v3rpc/key.go). Stateless.
 */
public final class Validation {
  private static final Optional<Refusal> FINE = Optional.empty();

  private Validation() {}

  /** Returns a refusal if the command is invalid. */
  public static Optional<Refusal> check(Command command) {
    return command.malformed();
  }

  /** Returns a refusal if the query is invalid. */
  public static Optional<Refusal> check(RangeQuery query) {
    if (query.limit() < 0 || query.pageBytes() < 0) {
      return Optional.of(Refusal.invalid("quorate: the limit must not be negative"));
    }
    return checkKey(query.range());
  }

  /** Returns a refusal if the key is empty. */
  public static Optional<Refusal> check(Bytes key) {
    return key.isEmpty() ? Optional.of(Refusal.KEY_NOT_PROVIDED) : FINE;
  }

  static Optional<Refusal> checkKey(KeyRange range) {
    return range.start().isEmpty() && range.isSingle()
        ? Optional.of(Refusal.KEY_NOT_PROVIDED)
        : FINE;
  }

  /** Returns a refusal if a key cannot have this time to live. */
  public static Optional<Refusal> checkTtl(long ttlMillis, boolean leased) {
    if (ttlMillis < 0 || ttlMillis > Protocol.MAX_KEY_TTL_MILLIS) {
      return Optional.of(Refusal.invalid("quorate: a time to live must be at most 100 years"));
    }
    return ttlMillis > 0 && leased
        ? Optional.of(Refusal.invalid("quorate: a key has either a lease or a time to live"))
        : FINE;
  }

  static Optional<Refusal> checkTxn(Txn txn) {
    return checkTxn(txn, Protocol.MAX_TXN_OPERATIONS).or(() -> checkKeys(txn));
  }

  /**
   * Checks the number of operations as etcd does: each nesting level reduces the limit for the levels below by the size
   * of its largest list.
   */
  private static Optional<Refusal> checkTxn(Txn txn, int budget) {
    int largest = Math.max(
        txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (largest > budget) {
      return Optional.of(Refusal.TOO_MANY_OPERATIONS);
    }
    for (Compare compare : txn.compares()) {
      Optional<Refusal> refusal = checkKey(compare.range());
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    for (List<Operation> branch : List.of(txn.success(), txn.failure())) {
      for (Operation operation : branch) {
        Optional<Refusal> refusal = operation instanceof Txn nested
            ? checkTxn(nested, budget - largest)
            : operation.malformed();
        if (refusal.isPresent()) {
          return refusal;
        }
      }
    }
    return FINE;
  }

  private static Optional<Refusal> checkKeys(Txn txn) {
    return footprint(txn.success()).clash || footprint(txn.failure()).clash
        ? Optional.of(Refusal.DUPLICATE_KEY)
        : FINE;
  }

  /** Collects what all these operations together would write. */
  private static Footprint footprint(List<Operation> operations) {
    Footprint all = new Footprint();
    for (Operation operation : operations) {
      if (operation instanceof Txn txn) {
        all.either(footprint(txn.success()), footprint(txn.failure()));
      } else {
        operation.addWritten(operation.addsData() ? key -> all.put(key.start()) : all::delete);
      }
    }
    return all;
  }

  /** Keys put and ranges deleted on one path. Detects a key that is put twice, or put and deleted. */
  private static final class Footprint {
    private final TreeSet<Bytes> puts = new TreeSet<>();
    private final List<KeyRange> deletes = new ArrayList<>();
    private boolean clash;

    void put(Bytes key) {
      clash |= !puts.add(key) || deletes.stream().anyMatch(range -> range.contains(key));
    }

    void delete(KeyRange range) {
      clash |= puts(range);
      deletes.add(range);
    }

    private boolean puts(KeyRange range) {
      Bytes first = range.isEmpty() ? null : puts.ceiling(range.start());
      return first != null && range.contains(first);
    }

    /**
     * Adds two branches of which only one will run. They may conflict with the operations collected so far, but not
     * with each other.
     */
    void either(Footprint left, Footprint right) {
      clash |= left.clash || right.clash || clashes(left) || clashes(right);
      puts.addAll(left.puts);
      puts.addAll(right.puts);
      deletes.addAll(left.deletes);
      deletes.addAll(right.deletes);
    }

    private boolean clashes(Footprint other) {
      return other.puts.stream()
              .anyMatch(key ->
                  puts.contains(key) || deletes.stream().anyMatch(range -> range.contains(key)))
          || other.deletes.stream().anyMatch(this::puts);
    }
  }
}

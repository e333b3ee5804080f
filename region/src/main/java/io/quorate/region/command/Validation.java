package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.TxnValidation;
import io.quorate.proto.RefusalCode;
import io.quorate.region.mvcc.RangeQuery;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Validates requests without the state, before they enter the log (etcd
 * server/etcdserver/api/v3rpc/key.go). Stateless.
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
    return TxnValidation.isKeyMissing(range) ? Optional.of(Refusal.KEY_NOT_PROVIDED) : FINE;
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
    return new Rules().check(txn);
  }

  /** Returns a refusal if the transaction is invalid or has too many operations. */
  public static Optional<Refusal> checkTxn(Txn txn, int maxOperations) {
    return new Rules().check(txn, maxOperations);
  }

  private static final class Rules extends TxnValidation<Txn, Operation, Refusal> {
    @Override
    protected List<KeyRange> compared(Txn txn) {
      return txn.compares().stream().map(Compare::range).toList();
    }

    @Override
    protected List<Operation> success(Txn txn) {
      return txn.success();
    }

    @Override
    protected List<Operation> failure(Txn txn) {
      return txn.failure();
    }

    @Override
    protected Optional<Txn> nested(Operation operation) {
      return operation instanceof Txn txn ? Optional.of(txn) : Optional.empty();
    }

    @Override
    protected Optional<Refusal> checkOperation(Operation operation) {
      return operation.malformed();
    }

    @Override
    protected void addWrites(
        Operation operation, Consumer<Bytes> puts, Consumer<KeyRange> deletes) {
      operation.addWritten(operation.addsData() ? key -> puts.accept(key.start()) : deletes);
    }

    @Override
    protected Refusal refusal(RefusalCode code, String message) {
      return new Refusal(code, message, 0);
    }
  }
}

package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * One operation in a branch of a transaction. Each is also an {@link Operation}, which can be
 * executed alone.
 */
@Api
public sealed interface TxnOp extends OperationProperties {
  static TxnOp put(Bytes key, Bytes value) {
    return new Put(key, value, PutOptions.DEFAULT);
  }

  static TxnOp put(Bytes key, Bytes value, PutOptions options) {
    return new Put(key, value, options);
  }

  /** Adds to the number at a key, see {@link KvClient#add}. */
  static TxnOp add(Bytes key, long delta) {
    return new Update(key, new NumberChange(NumberChange.Kind.ADD, delta));
  }

  /** Lowers the number at a key to at most the given one. */
  static TxnOp min(Bytes key, long number) {
    return new Update(key, new NumberChange(NumberChange.Kind.MIN, number));
  }

  /** Raises the number at a key to at least the given one. */
  static TxnOp max(Bytes key, long number) {
    return new Update(key, new NumberChange(NumberChange.Kind.MAX, number));
  }

  /**
   * Puts a sequential key, see {@link KvClient#append}. A transaction executes at most one append.
   */
  static TxnOp append(Bytes prefix, Bytes value) {
    return new Append(prefix, value, 0);
  }

  /** Puts a sequential key with a time to live. */
  static TxnOp append(Bytes prefix, Bytes value, Duration ttl) {
    return new Append(prefix, value, PutOptions.DEFAULT.withTtl(ttl).ttlMillis());
  }

  static TxnOp get(Bytes key) {
    return new Range(KeyRange.single(key), RangeOptions.DEFAULT);
  }

  static TxnOp range(KeyRange range, RangeOptions options) {
    return new Range(range, options);
  }

  static TxnOp delete(Bytes key) {
    return new Delete(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  static TxnOp delete(KeyRange range, DeleteOptions options) {
    return new Delete(range, options);
  }

  static TxnOp txn(Txn nested) {
    return new Nested(nested);
  }

  /**
   * Returns the message for a region. Only the client needs it.
   *
   * @hidden
   */
  io.quorate.proto.Operation message();

  @Override
  boolean writes();

  /** Passes every key range that the operation reads or writes to the consumer. */
  default void ranges(Consumer<KeyRange> to) {
    accesses().forEach(access -> to.accept(access.range()));
  }

  /** Puts a key. */
  record Put(Bytes key, Bytes value, PutOptions options) implements TxnOp, Operation<PutResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.PUT;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.write(KeyRange.single(key), options.previous()));
    }

    @Override
    public long sizeBytes() {
      return (long) key.length() + value.length();
    }

    @Override
    public io.quorate.proto.Operation message() {
      return io.quorate.proto.Operation.newBuilder()
          .setPut(Messages.put(key, value, options))
          .build();
    }

    @Override
    public boolean writes() {
      return true;
    }
  }

  /** Changes the number at a key. */
  record Update(Bytes key, NumberChange change) implements TxnOp, Operation<NumberResult> {

    @Override
    public OperationKind kind() {
      return OperationKind.UPDATE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.write(KeyRange.single(key), /* alsoReads= */ true));
    }

    @Override
    public long sizeBytes() {
      return key.length();
    }

    @Override
    public io.quorate.proto.Operation message() {
      return io.quorate.proto.Operation.newBuilder()
          .setUpdate(Messages.update(key, change, NumberOptions.DEFAULT))
          .build();
    }

    @Override
    public boolean writes() {
      return true;
    }
  }

  /**
   * Puts a sequential key. Later operations of the transaction do not see it, since it is known
   * only with the commit.
   *
   * @param ttlMillis time to live; 0 for none
   */
  record Append(Bytes prefix, Bytes value, long ttlMillis)
      implements TxnOp, Operation<AppendResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.APPEND;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.write(SequentialKeys.after(prefix, 0), /* alsoReads= */ false));
    }

    @Override
    public long sizeBytes() {
      return (long) prefix.length() + value.length();
    }

    /** Always throws: the client sends an append with the commit of its transaction. */
    @Override
    public io.quorate.proto.Operation message() {
      throw new UnsupportedOperationException(
          "an append is sent with the commit of its transaction");
    }

    @Override
    public boolean writes() {
      return true;
    }
  }

  /** Reads keys, including the writes of earlier operations in the branch. */
  record Range(KeyRange range, RangeOptions options) implements TxnOp, Operation<RangeResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.RANGE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.read(range));
    }

    @Override
    public long sizeBytes() {
      return (long) range.start().length() + range.end().length();
    }

    @Override
    public io.quorate.proto.Operation message() {
      return io.quorate.proto.Operation.newBuilder()
          .setRange(Messages.range(range, options))
          .build();
    }

    @Override
    public boolean writes() {
      return false;
    }
  }

  /** Deletes keys. */
  record Delete(KeyRange range, DeleteOptions options) implements TxnOp, Operation<DeleteResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.DELETE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.write(range, options.previous()));
    }

    @Override
    public long sizeBytes() {
      return (long) range.start().length() + range.end().length();
    }

    @Override
    public io.quorate.proto.Operation message() {
      return io.quorate.proto.Operation.newBuilder()
          .setDeleteRange(Messages.delete(range, options))
          .build();
    }

    @Override
    public boolean writes() {
      return true;
    }
  }

  /** A transaction of conditions and operations, alone or within another one. */
  record Nested(Txn txn) implements TxnOp, Operation<TxnResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.TXN;
    }

    @Override
    public List<Access> accesses() {
      return txn.accesses();
    }

    @Override
    public long sizeBytes() {
      return txn.sizeBytes();
    }

    @Override
    public io.quorate.proto.Operation message() {
      return io.quorate.proto.Operation.newBuilder().setTxn(Messages.txn(txn)).build();
    }

    @Override
    public boolean writes() {
      return txn.writes();
    }
  }
}

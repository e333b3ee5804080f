package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.Operation;
import io.quorate.proto.UpdateRequest;
import java.time.Duration;
import java.util.function.Consumer;

/** One operation in a branch of a transaction. */
@Api
public sealed interface TxnOp {
  static TxnOp put(Bytes key, Bytes value) {
    return new Put(key, value, PutOptions.DEFAULT);
  }

  static TxnOp put(Bytes key, Bytes value, PutOptions options) {
    return new Put(key, value, options);
  }

  /** Adds to the number at a key, see {@link QuorateClient#add}. */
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

  /** Puts a sequential key, see {@link QuorateClient#append}. A transaction executes at most one append. */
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

  Operation message();

  /** Returns whether the operation can write. */
  boolean writes();

  /** Passes every key range that the operation reads or writes to the consumer. */
  void ranges(Consumer<KeyRange> to);

  /** Puts a key. */
  record Put(Bytes key, Bytes value, PutOptions options) implements TxnOp {
    @Override
    public Operation message() {
      return Operation.newBuilder().setPut(Messages.put(key, value, options)).build();
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      to.accept(KeyRange.single(key));
    }
  }

  /** Changes the number at a key. */
  record Update(Bytes key, NumberChange change) implements TxnOp {
    @Override
    public Operation message() {
      return Operation.newBuilder()
          .setUpdate(
              UpdateRequest.newBuilder().setKey(key.toByteString()).setUpdate(change.message()))
          .build();
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      to.accept(KeyRange.single(key));
    }
  }

  /**
   * Puts a sequential key. Later operations of the transaction do not see it, since it is known only with the commit.
   *
   * @param ttlMillis time to live; 0 for none
   */
  record Append(Bytes prefix, Bytes value, long ttlMillis) implements TxnOp {
    /** Always throws: the client sends an append with the commit of its transaction. */
    @Override
    public Operation message() {
      throw new UnsupportedOperationException(
          "an append is sent with the commit of its transaction");
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      to.accept(SequentialKeys.after(prefix, 0));
    }
  }

  /** Reads keys, including the writes of earlier operations in the branch. */
  record Range(KeyRange range, RangeOptions options) implements TxnOp {
    @Override
    public Operation message() {
      return Operation.newBuilder().setRange(Messages.range(range, options)).build();
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      to.accept(range);
    }
  }

  /** Deletes keys. */
  record Delete(KeyRange range, DeleteOptions options) implements TxnOp {
    @Override
    public Operation message() {
      return Operation.newBuilder()
          .setDeleteRange(Messages.delete(range, options))
          .build();
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      to.accept(range);
    }
  }

  /** A nested transaction. */
  record Nested(Txn txn) implements TxnOp {
    @Override
    public Operation message() {
      return Operation.newBuilder().setTxn(Messages.txn(txn)).build();
    }

    @Override
    public boolean writes() {
      return txn.writes();
    }

    @Override
    public void ranges(Consumer<KeyRange> to) {
      txn.ranges(to);
    }
  }
}

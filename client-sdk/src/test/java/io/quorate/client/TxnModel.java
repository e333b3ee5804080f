package io.quorate.client;

import io.quorate.client.sim.SimKeyspace;
import io.quorate.client.wire.Messages;

/** Runs transactions on the naive keyspace and returns the client's result types. */
public final class TxnModel {
  private TxnModel() {}

  public static TxnResult run(SimKeyspace keyspace, Txn txn, long at) {
    return Messages.result(at, keyspace.txn(Messages.txn(txn), at));
  }

  public static RangeResult range(
      SimKeyspace keyspace, io.quorate.model.KeyRange range, RangeOptions options, long at) {
    return Messages.result(
        at, keyspace.range(Messages.range(range, options).build(), at, Integer.MAX_VALUE));
  }
}

package io.quorate.region.command.txn;

import io.quorate.region.command.Append;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.transaction.LockCodec;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes commands of transactions over several regions in log entries. The numbers of the kinds
 * never change. Stateless.
 */
public final class TransactionCodec {
  static final int PREWRITE = 40;
  static final int WRITE_AT_ONCE = 41;
  static final int COMMIT = 42;
  static final int ROLL_BACK = 43;
  static final int ABANDON = 44;
  static final int PUSH = 45;
  static final int RESOLVE = 46;
  static final int FORGET = 47;
  static final int COMMIT_WITH_APPEND = 48;
  static final int DELETE_LOCKED_KEYS = 49;
  static final int LAST_AGENT_COMMIT = 50;
  static final int LAST_AGENT_WITH_APPEND = 51;

  /** The log contains positions in this list, so its order must never change. */
  static final List<ResolveLocks.Fate> DECISIONS =
      List.of(ResolveLocks.Fate.COMMITTED, ResolveLocks.Fate.ROLLED_BACK, ResolveLocks.Fate.PUSHED);

  private TransactionCodec() {}

  /** Returns whether this codec decodes the kind. */
  public static boolean knows(int kind) {
    return kind >= PREWRITE && kind <= LAST_AGENT_WITH_APPEND;
  }

  /** Decodes the fields after the kind. */
  public static TransactionCommand read(int kind, ByteReader in) {
    return switch (kind) {
      case PREWRITE ->
        new Prewrite(LockCodec.readHolder(in), ReadWriteSet.read(in), Ranges.read(in));
      case WRITE_AT_ONCE ->
        new OnePhaseCommit(TxnId.read(in), in.takeVarint(), ReadWriteSet.read(in));
      case LAST_AGENT_COMMIT, LAST_AGENT_WITH_APPEND ->
        new LastAgentCommit(
            new OnePhaseCommit(TxnId.read(in), in.takeVarint(), ReadWriteSet.read(in)),
            Ranges.read(in),
            kind == LAST_AGENT_COMMIT
                ? Optional.empty()
                : Optional.of(new TxnAppend(Append.read(in), (int) in.takeVarint())));
      case COMMIT ->
        new PrimaryTxnCommand.Commit(
            TxnId.read(in), in.takeBytes(), in.takeVarint(), Ranges.read(in));
      case ROLL_BACK ->
        new PrimaryTxnCommand.RollBack(
            TxnId.read(in), in.takeVarint(), in.takeBytes(), Ranges.read(in));
      case ABANDON ->
        new PrimaryTxnCommand.Abandon(TxnId.read(in), in.takeVarint(), in.takeBytes());
      case PUSH -> new PrimaryTxnCommand.Push(TxnId.read(in), in.takeBytes(), in.takeVarint());
      case RESOLVE -> readResolve(in);
      case DELETE_LOCKED_KEYS -> DeleteLockedKeys.read(in);
      case FORGET -> readForget(in);
      case COMMIT_WITH_APPEND ->
        new CommitWithAppend(
            new PrimaryTxnCommand.Commit(TxnId.read(in), in.takeBytes(), 0, Ranges.read(in)),
            Append.read(in),
            (int) in.takeVarint());
      default ->
        throw in.corrupt(
            "operation " + kind + " is not supported by this version; run a newer one");
    };
  }

  private static ResolveLocks readResolve(ByteReader in) {
    int count = in.takeCount();
    List<ResolveLocks.Resolution> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      TxnId txn = TxnId.read(in);
      int decision = in.takeByte();
      if (decision >= DECISIONS.size()) {
        throw in.corrupt(
            "choice " + decision + " is not supported by this version; run a newer one");
      }
      all.add(new ResolveLocks.Resolution(
          txn, DECISIONS.get(decision), in.takeVarint(), Ranges.read(in)));
    }
    return new ResolveLocks(all);
  }

  private static DeleteTxnRecords readForget(ByteReader in) {
    int count = in.takeCount();
    List<DeleteTxnRecords.Decided> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(new DeleteTxnRecords.Decided(TxnId.read(in), in.takeBytes()));
    }
    return new DeleteTxnRecords(all);
  }
}

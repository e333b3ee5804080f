package io.quorate.region.serve;

import io.quorate.region.command.Append;
import io.quorate.region.command.Command;
import io.quorate.region.command.Import;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Txn;
import io.quorate.region.command.Update;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.transaction.ReadWriteSet;
import java.util.List;

/**
 * Determines which commands are refused when disk space runs out: those that add data, as in etcd
 * (server/etcdserver/apply/quota.go). Deletions and the end of transactions pass, because they free space. Pure.
 */
final class SpaceDemand {
  private SpaceDemand() {}

  /** Returns whether the command may add a value or a lease. */
  static boolean of(Command command) {
    return command instanceof Put
        || command instanceof Update
        || command instanceof Append
        || command instanceof Restore
        || command instanceof Import
        || command instanceof LeaseOwnerCommand.Grant
        || (command instanceof Txn txn && (puts(txn.success()) || puts(txn.failure())))
        || (command instanceof Prewrite prewrite && puts(prewrite.what()))
        || (command instanceof OnePhaseCommit write && puts(write.what()));
  }

  private static boolean puts(List<Operation> operations) {
    return operations.stream()
        .anyMatch(operation -> operation instanceof Command command && of(command));
  }

  private static boolean puts(ReadWriteSet what) {
    return what.writes().stream().anyMatch(write -> !write.intent().delete());
  }
}

package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.SequentialKeys;
import io.quorate.region.command.Append;
import io.quorate.region.command.Command;
import io.quorate.region.command.Erase;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Import;
import io.quorate.region.command.LeaseCommand;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Read;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Txn;
import io.quorate.region.command.Update;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.command.lease.RepairLeases;
import io.quorate.region.command.txn.CommitWithAppend;
import io.quorate.region.command.txn.DeleteLockedKeys;
import io.quorate.region.command.txn.DeleteTxnRecords;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.command.txn.TxnAppend;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Draws commands of every kind for one region, including duplicates and many that are refused. It
 * keeps only the promises of PD and of a transaction's coordinator: revisions are unique, and a
 * transaction commits at one revision.
 */
public final class RandomLog {
  private static final Bytes PREFIX = Bytes.utf8("k/");

  private final Random random;
  private final Commands plain;
  private RegionStore state;
  private final List<LoggedCommand> sent = new ArrayList<>();
  private final Map<TxnId, Long> commitRevisions = new HashMap<>();
  private long revision = 10;
  private int restoredSub = 100;
  private boolean erases = true;

  /** @param state a replica that applies each entry before the next one is drawn */
  public RandomLog(Random random, RegionStore state) {
    this.random = random;
    this.plain = new Commands(random, PREFIX);
    this.state = state;
  }

  public List<Bytes> keys() {
    return plain.keys();
  }

  /** Returns a revision of the recent past. */
  public long earlier() {
    return Math.max(1, revision - random.nextInt(40));
  }

  long unusedRevision() {
    return ++revision;
  }

  private KeyRange range() {
    return state.descriptor().range();
  }

  /** Draws a command for one of several regions. Few have keys outside its range. */
  public LoggedCommand nextFor(RegionStore region) {
    state = region;
    // The change index keeps an erased version, and the callers expect it to match the versions.
    erases = false;
    LoggedCommand drawn = next();
    for (int i = 0; i < 10 && !drawn.command().within(range()); i++) {
      drawn = next();
    }
    return drawn;
  }

  /**
   * Returns the command that must follow a merge. A revocation closes its lease in all regions
   * before it ends in one, which the drawn commands do not. This one closes the ended leases that
   * have keys.
   */
  public LoggedCommand afterMerge(RegionDescriptor whole) {
    List<Bytes> inside = keys().stream().filter(whole.range()::contains).toList();
    return new LoggedCommand(
        ++revision,
        whole.epoch().version(),
        IdempotencyKey.NONE,
        new RepairLeases(List.of(), inside, 0));
  }

  LoggedCommand next() {
    if (!sent.isEmpty() && random.nextInt(6) == 0) {
      return duplicate();
    }
    Command command = switch (random.nextInt(12)) {
      case 0, 1 -> lease();
      case 2, 3, 4 -> transaction();
      case 5, 6, 7 -> other();
      default -> plain.command(revision);
    };
    long epoch = random.nextInt(60) == 0 ? 0 : state.descriptor().epoch().version();
    if (!LoggedCommand.needsRevision(command)) {
      return new LoggedCommand(0, epoch, IdempotencyKey.NONE, command);
    }
    if (command instanceof LeaseCommand || random.nextInt(4) == 0) {
      return new LoggedCommand(
          random.nextInt(40) == 0 ? 1 : ++revision, epoch, IdempotencyKey.NONE, command);
    }
    IdempotencyKey key = new IdempotencyKey(
        9, sent.size() + 1, revision - random.nextInt(5), random.nextInt(8) == 0);
    sent.add(new LoggedCommand(++revision, epoch, key, command));
    return sent.get(sent.size() - 1);
  }

  /**
   * Repeats an idempotency key: mostly as the SDK does, but also without the flag, or for another
   * command.
   */
  private LoggedCommand duplicate() {
    LoggedCommand first = sent.get(sent.size() - 1 - random.nextInt(Math.min(20, sent.size())));
    IdempotencyKey key = first.idempotencyKey();
    long after = random.nextInt(10) == 0 ? earlier() : key.after();
    return new LoggedCommand(
        ++revision,
        state.descriptor().epoch().version(),
        new IdempotencyKey(key.client(), key.sequence(), after, random.nextInt(3) > 0),
        random.nextInt(10) == 0 ? plain.command(revision) : first.command());
  }

  private long leaseId() {
    return 1L + random.nextInt(2);
  }

  private Bytes value() {
    return Bytes.utf8(random.nextBoolean() ? "7" : "v".repeat(random.nextInt(150)));
  }

  private Command other() {
    return switch (random.nextInt(erases ? 13 : 12)) {
      case 0, 1, 2, 3 ->
        new Put(plain.key(), value(), leaseId(), random.nextBoolean(), false, false);
      case 4 -> new Put(plain.key(), value(), 0, false, false, false, 1_000, random.nextBoolean());
      case 5 -> new Update(plain.key(), new NumberChange(NumberChange.Kind.ADD, 3));
      case 6 -> append();
      case 7 -> new Import(List.of(new Import.Entry(plain.key(), value())));
      case 8, 9 -> restore();
      case 12 -> erase();
      default -> keepValues();
    };
  }

  /** Most keys have a history, which refuses the command. */
  private Erase erase() {
    Bytes key = plain.key();
    return new Erase(List.of(new Erase.Entry(key, state.head(key).modRevision())));
  }

  private Append append() {
    Bytes prefix = PREFIX.concat(Bytes.utf8("q/"));
    return new Append(prefix, SequentialKeys.of(prefix, 1), value(), 0);
  }

  /** Moves some keys to a lease, and reads them in the same transaction. */
  private Txn keepValues() {
    List<Operation> operations = new ArrayList<>();
    for (Bytes key : plain.keys()) {
      if (state.head(key).isLive() && random.nextBoolean()) {
        operations.add(new Put(
            key,
            Bytes.EMPTY,
            random.nextInt(4) == 0 ? leaseId() : 0,
            random.nextBoolean(),
            true,
            false));
      }
    }
    operations.add(new Read(plain.query(0)));
    return new Txn(List.of(), operations, List.of());
  }

  private Restore restore() {
    Set<Bytes> keys = new TreeSet<>(List.of(plain.key(), plain.key()));
    boolean newestWins = random.nextInt(4) > 0;
    List<KeyVersion> kvs = new ArrayList<>();
    for (Bytes key : keys) {
      long at =
          random.nextBoolean() ? earlier() : Math.max(1, state.gcSafePoint() - random.nextInt(30));
      // Versions that share a position hide each other from garbage collection by the change index.
      int sub = ++restoredSub;
      if (!newestWins && at > state.gcSafePoint()) {
        // The log drops the sub-revisions of a backup, whose history a real restore compacts.
        at = unusedRevision();
      }
      kvs.add(new KeyVersion(
          key,
          newestWins && random.nextInt(4) == 0
              ? Version.tombstone(at, sub)
              : new Version(at, sub, at, 1, 0, value())));
    }
    return new Restore(kvs, newestWins);
  }

  private Command lease() {
    long id = leaseId();
    long grant = revision / 40;
    LeaseRecord owned = state.leases().owned(id);
    long granted = owned == null ? 0 : owned.grantRevision();
    Bytes key = plain.key();
    return switch (random.nextInt(14)) {
      case 0 -> new LeaseOwnerCommand.Grant(id, 5);
      case 1 -> new LeaseOwnerCommand.Register(id, plain.range());
      case 2 ->
        new LeaseOwnerCommand.Checkpoint(
            1, List.of(new LeaseOwnerCommand.Checkpoint.Entry(id, granted, random.nextInt(5))));
      case 3 -> new LeaseOwnerCommand.Revoke(id, 0, random.nextInt(3));
      case 4 -> new LeaseOwnerCommand.Finish(id, granted);
      case 5 -> new LeaseKeyCommand.Close(key, id, grant - random.nextInt(2));
      case 6, 7 -> new LeaseKeyCommand.DeleteKeys(key, id, grant - random.nextInt(2));
      case 8, 9 ->
        new ExpireKeys(List.of(new ExpireKeys.Expired(key, state.head(key).modRevision())));
      default ->
        random.nextInt(4) > 0
            ? new LeaseKeyCommand.Attach(id, grant, range(), revision)
            : new RepairLeases(
                List.of(new RepairLeases.Foreign(id, grant)), List.of(key), random.nextInt(2));
    };
  }

  private Command transaction() {
    List<WriteLock> locks = state.locks().writes(range(), 100);
    if (!locks.isEmpty()) {
      return end(locks.get(random.nextInt(locks.size())));
    }
    TxnId txn = new TxnId(1, ++revision);
    long start = revision - random.nextInt(4);
    if (random.nextInt(6) == 0) {
      Bytes first = PREFIX.concat(Bytes.utf8("a"));
      WriteLock.Intent range = WriteLock.Intent.deleting(
          0, new WriteLock.DeletedRange(PREFIX.concat(Bytes.utf8("c")), false));
      return new Prewrite(
          new LockHolder(txn, start, PREFIX, 100),
          new ReadWriteSet(List.of(new ReadWriteSet.Write(first, range)), List.of()),
          List.of());
    }
    List<ReadWriteSet.Write> writes = new ArrayList<>();
    for (Bytes key : new TreeSet<>(List.of(plain.key(), plain.key(), plain.key()))) {
      boolean delete = random.nextInt(4) == 0;
      writes.add(new ReadWriteSet.Write(
          key,
          new WriteLock.Intent(
              writes.size(), delete, 0, delete ? Bytes.EMPTY : value(), 0, random.nextBoolean())));
    }
    ReadWriteSet what = new ReadWriteSet(
        writes, random.nextInt(4) == 0 ? List.of(KeyRange.single(plain.key())) : List.of());
    if (!writes.get(0).intent().delete() && random.nextInt(6) == 0) {
      List<ReadWriteSet.Write> puts =
          writes.stream().filter(write -> !write.intent().delete()).toList();
      Bytes log = writes.get(0).key();
      TxnAppend append =
          new TxnAppend(new Append(log, SequentialKeys.of(log, start), log, 0), writes.size());
      return new LastAgentCommit(
          new OnePhaseCommit(txn, start, new ReadWriteSet(puts, List.of())),
          List.of(range()),
          writes.get(0).intent().blind() ? Optional.of(append) : Optional.empty());
    }
    return random.nextInt(3) == 0
        ? new OnePhaseCommit(txn, start, what)
        : new Prewrite(
            new LockHolder(txn, start, writes.get(0).key(), 100), what, List.of(range()));
  }

  /** Returns a step towards the end of the lock's transaction. */
  private Command end(WriteLock lock) {
    TxnId txn = lock.txn();
    Bytes primary = lock.lockHolder().primary();
    long start = lock.lockHolder().start();
    long commit = commitRevisions.computeIfAbsent(txn, any -> ++revision);
    if (!lock.isPrimary()) {
      if (lock.isRange() && random.nextBoolean()) {
        return new DeleteLockedKeys(txn, commit, lock.key(), lock.intent().sub(), 2);
      }
      ResolveLocks.Fate fate = List.of(ResolveLocks.Fate.values()).get(random.nextInt(3));
      return new ResolveLocks(
          List.of(new ResolveLocks.Resolution(txn, fate, commit, List.of(range()))));
    }
    PrimaryTxnCommand.Commit commits =
        new PrimaryTxnCommand.Commit(txn, primary, commit, List.of(range()));
    return switch (random.nextInt(10)) {
      case 0 -> new PrimaryTxnCommand.RollBack(txn, start, primary, List.of(range()));
      case 1 -> new PrimaryTxnCommand.Abandon(txn, start, primary);
      case 2 -> new PrimaryTxnCommand.Push(txn, primary, earlier());
      case 3 -> {
        // A request names no start of its append: it is in the region of the primary key.
        Append append = append();
        yield append.within(range()) ? new CommitWithAppend(commits, append, 50) : commits;
      }
      case 4 -> new DeleteTxnRecords(List.of(new DeleteTxnRecords.Decided(txn, primary)));
      default -> commits;
    };
  }
}

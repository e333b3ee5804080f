package io.quorate.region.storage;

import static io.quorate.model.Bytes.utf8;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.model.NumberChange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.RefusalCode;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Append;
import io.quorate.region.command.BelowCompacted;
import io.quorate.region.command.Command;
import io.quorate.region.command.Compare;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Erase;
import io.quorate.region.command.ForgetRollbacks;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Import;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.RaiseEpoch;
import io.quorate.region.command.Read;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionEntry;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Split;
import io.quorate.region.command.Txn;
import io.quorate.region.command.Update;
import io.quorate.region.command.VerifyChecksum;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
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
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.lease.Registration;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.mvcc.VersionRecord;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.dedupe.DedupeStore;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.region.storage.format.Lineage;
import io.quorate.region.storage.format.MergeRecord;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.storage.format.SnapshotChunk;
import io.quorate.region.storage.format.SnapshotDescription;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockCodec;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import io.quorate.testing.GoldenSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One value of every format that a region stores. */
final class RegionSamples {
  private static final Bytes KEY = utf8("key");
  private static final Bytes VALUE = utf8("value");
  private static final KeyRange RANGE = KeyRange.of(utf8("a"), utf8("m"));
  private static final List<KeyRange> SPANS =
      List.of(KeyRange.of(utf8("n"), utf8("p")), KeyRange.of(utf8("x"), Bytes.EMPTY));
  private static final RegionEpoch EPOCH = new RegionEpoch(21, 22);
  private static final RegionId LEFT = new RegionId(23);
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(24),
      RANGE,
      new RegionEpoch(25, 26),
      List.of(Peer.voter(27, 28), new Peer(new StoreId(29), 30, PeerRole.LEARNER)));
  private static final IdempotencyKey REQUEST = new IdempotencyKey(31, 32, 33, true);
  private static final Version VERSION = new Version(3_400, 35, 3_300, 37, 38, VALUE);
  private static final TxnId TXN = new TxnId(41, 42);
  private static final LockHolder HOLDER = new LockHolder(TXN, 43, utf8("primary"), 4_400);
  private static final WriteLock.Intent INTENT = new WriteLock.Intent(45, false, 46, VALUE);
  private static final ReadWriteSet WRITES = new ReadWriteSet(
      List.of(
          new ReadWriteSet.Write(utf8("deleted"), new WriteLock.Intent(47, true, 0, Bytes.EMPTY)),
          new ReadWriteSet.Write(KEY, INTENT)),
      List.of(RANGE));

  private final List<GoldenSample> samples = new ArrayList<>();

  private RegionSamples() {}

  static List<GoldenSample> all() {
    RegionSamples all = new RegionSamples();
    all.keyCommands();
    all.leaseCommands();
    all.transactionCommands();
    all.controlEntries();
    all.dataRecords();
    all.regionRecords();
    all.keys();
    all.keyOperations();
    all.wholeRanges();
    all.lastingRetry();
    all.keptDeadlines();
    all.sharedUpdates();
    all.command(
        "delete-locked-keys",
        LogCommands.KEY_OPERATION_RULES,
        new DeleteLockedKeys(TXN, 91, KEY, 92, 93));
    return all.samples;
  }

  private void keptDeadlines() {
    command(
        "put-keeping-deadline",
        LogCommands.KEY_OPERATION_RULES,
        new Put(KEY, VALUE, 0, true, false, false, 81, true));
    command(
        "update-keeping-deadline",
        LogCommands.KEY_OPERATION_RULES,
        new Update(KEY, new NumberChange(NumberChange.Kind.ADD, 1), true, 82));
    WriteLock.Intent intent =
        new WriteLock.Intent(1, false, 0, VALUE, 83, false, Optional.empty(), true);
    command(
        "prewrite-keeping-deadline",
        LogCommands.KEY_OPERATION_RULES,
        new Prewrite(
            HOLDER,
            new ReadWriteSet(List.of(new ReadWriteSet.Write(KEY, intent)), List.of()),
            SPANS));
    add(
        "write-lock-keeping-deadline",
        (Lock) new WriteLock(KEY, HOLDER, 1, intent, SPANS),
        LockCodec::encode,
        LockCodec::decode);
  }

  private void sharedUpdates() {
    NumberChange change = new NumberChange(NumberChange.Kind.MAX, 84);
    WriteLock.Intent intent = new WriteLock.Intent(1, false, 0, Bytes.EMPTY, 0, true);
    ReadWriteSet.Write write =
        new ReadWriteSet.Write(KEY, intent, Optional.of(change), false, true);
    command(
        "prewrite-shared",
        LogCommands.LARGE_READ_RULES,
        new Prewrite(HOLDER, new ReadWriteSet(List.of(write), List.of()), List.of()));
    Optional<WriteLock.SharedUpdate> committed =
        Optional.of(new WriteLock.SharedUpdate(change, true));
    add(
        "write-lock-shared",
        (Lock) new WriteLock(KEY, HOLDER, 85, intent, List.of(), committed),
        LockCodec::encode,
        LockCodec::decode);
  }

  private void lastingRetry() {
    LoggedCommand retry = new LoggedCommand(
        5_100, 52, REQUEST.proposed(1), new Import(List.of(new Import.Entry(KEY, VALUE))));
    entry(
        "lasting-retry",
        new LogCommands(LogCommands.KEY_OPERATION_RULES, EPOCH, List.of(retry)),
        LogCodec::encode);
    Txn reverse = new Txn(
        List.of(),
        List.of(read(RangeQuery.Target.KEY, RangeQuery.Order.DESCEND, false, false, true)),
        List.of());
    entry(
        "reverse-read",
        new LogCommands(
            LogCommands.REVERSE_READ_RULES,
            EPOCH,
            List.of(new LoggedCommand(5_100, 52, REQUEST, reverse))),
        LogCodec::encode);
    entry(
        "late-message-rules",
        new LogCommands(LogCommands.LATE_MESSAGE_RULES, EPOCH, List.of(retry)),
        LogCodec::encode);
  }

  private void wholeRanges() {
    WriteLock.Intent deletion =
        WriteLock.Intent.deleting(1, new WriteLock.DeletedRange(utf8("m"), false));
    command(
        "import",
        LogCommands.KEY_OPERATION_RULES,
        new Import(List.of(new Import.Entry(KEY, VALUE))));
    command(
        "prewrite-range",
        LogCommands.KEY_OPERATION_RULES,
        new Prewrite(
            HOLDER,
            new ReadWriteSet(List.of(new ReadWriteSet.Write(KEY, deletion)), List.of()),
            List.of()));
    add(
        "range-lock",
        new WriteLock(
            KEY,
            HOLDER,
            2,
            WriteLock.Intent.deleting(1, new WriteLock.DeletedRange(utf8("m"), true)),
            List.of()),
        LockCodec::encode,
        LockCodec::decode);
    add(
        "change-with-replaced",
        new ChangeRecord.Change(
            KEY, false, Optional.of(new ChangeRevision(1, 2)), OptionalInt.empty()),
        change -> ChangeRecord.encode(
            new Mutation(change.key(), VERSION),
            new Version(1, 2, 1, 1, 0, VALUE),
            OptionalInt.empty()),
        ChangeRecord::decode);
    add(
        "change-with-length",
        new ChangeRecord.Change(
            KEY, false, Optional.of(new ChangeRevision(1, 2)), OptionalInt.of(300)),
        change -> ChangeRecord.encode(
            new Mutation(change.key(), VERSION),
            new Version(1, 2, 1, 1, 0, VALUE),
            change.replacedBytes()),
        ChangeRecord::decode);
    add(
        "region-counters",
        new RegionCounters(1, 200, 3, 40_000),
        RegionCounters::encode,
        RegionCounters::decode);
    add("head", Head.of(VERSION.withTtl(39)), Head::encode, Head::decode);
    add("head-of-long-value", new Head(VERSION.withoutValue(), 300), Head::encode, Head::decode);
    add("head-in-place", Head.inPlace(VERSION, -5, 6), Head::encode, Head::decode);
    add(
        "snapshot-description-with-heads",
        new SnapshotDescription(Map.of((byte) 'i', KEY), true),
        SnapshotDescription::encode,
        SnapshotDescription::decode);
    List<LoggedCommand> puts = Stream.of(KEY, VALUE)
        .map(key -> new LoggedCommand(9, 1, IdempotencyKey.NONE, Put.of(key, VALUE)))
        .toList();
    add(
        "entry-with-hints",
        new HeadHints(7, Map.of(KEY, Head.inPlace(VERSION, -5, 6))),
        hints -> LogCodec.encodeHinted(new HintedCommands(
            new LogCommands(LogCommands.RULES, RegionEpoch.FIRST, puts), hints.encode(puts))),
        entry -> HeadHints.decode(LogCodec.decodeHinted(entry).hints(), puts));
    Compare unchanged = new Compare(
        KeyRange.single(KEY), Compare.Target.MOD, Compare.Relation.EQUAL, 8, Bytes.EMPTY);
    List<LoggedCommand> conditional = List.of(
        new LoggedCommand(
            9, 1, IdempotencyKey.NONE, new Txn(List.of(unchanged), List.of(), List.of())),
        puts.get(1));
    add(
        "hints-of-a-transaction",
        new HeadHints(7, Map.of(KEY, Head.inPlace(VERSION, -5, 6))),
        hints -> hints.encode(conditional).unsafeArray(),
        hints -> HeadHints.decode(Bytes.wrap(hints), conditional));
    add("head-of-hot-key", Head.SEARCH, Head::encode, Head::decode);
    add("head-of-deleted-key", Head.of(Version.tombstone(1, 2)), Head::encode, Head::decode);
    add(
        "unfinished-position",
        new RegionMeta.Position(1, 2, 3),
        RegionMeta::unfinished,
        RegionMeta::position);
    add(
        "position-inside-entry",
        new RegionMeta.Position(1, 2, 3, 4),
        RegionMeta::position,
        RegionMeta::position);
    add(
        "unfinished-position-inside-entry",
        new RegionMeta.Position(1, 2, 3, 4),
        RegionMeta::unfinished,
        RegionMeta::position);
    add(
        "partial-entry",
        new LogEntry(1, 2, KEY),
        RegionMeta::partialEntry,
        RegionMeta::partialEntry);
    written("key-of-staged-part", () -> RegionMeta.stagedPart(new RegionId(1), 2));
    add("ingestion-marker", RANGE, Ingestion::encodeMarker, Ingestion::decodeMarker);
    written("key-of-head", () -> HeadIndex.storageKey(KEY));
  }

  private void keyCommands() {
    command("put", new Put(KEY, VALUE, 1, true, false, false));
    command("put-ignore-value", new Put(KEY, Bytes.EMPTY, 1, false, true, false));
    command("put-ignore-lease", new Put(KEY, VALUE, 0, false, false, true));
    command("delete", new DeleteRange(RANGE, true));
    List<Compare> compares = List.of(
        new Compare(RANGE, Compare.Target.VERSION, Compare.Relation.NOT_EQUAL, 1, Bytes.EMPTY),
        new Compare(RANGE, Compare.Target.CREATE, Compare.Relation.LESS, 2, Bytes.EMPTY),
        new Compare(RANGE, Compare.Target.MOD, Compare.Relation.EQUAL, 3, Bytes.EMPTY),
        new Compare(RANGE, Compare.Target.VALUE, Compare.Relation.GREATER, 0, VALUE),
        new Compare(RANGE, Compare.Target.LEASE, Compare.Relation.EQUAL, 4, Bytes.EMPTY));
    List<Operation> reads = List.of(
        read(RangeQuery.Target.KEY, RangeQuery.Order.DESCEND, true, false, false),
        read(RangeQuery.Target.VERSION, RangeQuery.Order.NONE, false, true, false),
        read(RangeQuery.Target.CREATE, RangeQuery.Order.ASCEND, false, false, true),
        read(RangeQuery.Target.MOD, RangeQuery.Order.ASCEND, false, false, false),
        read(RangeQuery.Target.VALUE, RangeQuery.Order.DESCEND, false, false, false),
        new BelowCompacted(RANGE, 5));
    command(
        "txn",
        new Txn(
            compares,
            reads,
            List.of(new Txn(List.of(), List.of(new DeleteRange(RANGE, false)), List.of()))));
    command(
        "restore", new Restore(List.of(new KeyVersion(KEY, new Version(4, 0, 3, 2, 1, VALUE)))));
    command("copy-changes", new Restore(List.of(new KeyVersion(KEY, VERSION)), true));
    entry(
        "two-commands-without-idempotency-key",
        new LogCommands(
            LogCommands.RULES,
            EPOCH,
            List.of(
                new LoggedCommand(1, 2, IdempotencyKey.NONE, new DeleteRange(RANGE, false)),
                new LoggedCommand(
                    3, 4, IdempotencyKey.NONE, new Put(KEY, VALUE, 0, false, false, false)))),
        LogCodec::encode);
  }

  private static Read read(
      RangeQuery.Target target,
      RangeQuery.Order order,
      boolean keysOnly,
      boolean countOnly,
      boolean skipCount) {
    return new Read(new RangeQuery(
        RANGE, 11, 12, target, order, keysOnly, countOnly, 13, 14, 15, 16, 17, skipCount));
  }

  private void leaseCommands() {
    command("lease-grant", new LeaseOwnerCommand.Grant(1, 2));
    command("lease-revoke", new LeaseOwnerCommand.Revoke(1, 2, 3));
    command(
        "lease-checkpoint",
        new LeaseOwnerCommand.Checkpoint(
            1, List.of(new LeaseOwnerCommand.Checkpoint.Entry(2, 3, 4))));
    command("lease-register", new LeaseOwnerCommand.Register(1, RANGE));
    command("lease-finish", new LeaseOwnerCommand.Finish(1, 2));
    command("lease-attach", new LeaseKeyCommand.Attach(1, 2, RANGE, 3));
    command("lease-delete-keys", new LeaseKeyCommand.DeleteKeys(KEY, 1, 2));
    command("lease-close", LogCommands.KEY_OPERATION_RULES, new LeaseKeyCommand.Close(KEY, 1, 2));
    command(
        "lease-repair",
        LogCommands.KEY_OPERATION_RULES,
        new RepairLeases(List.of(new RepairLeases.Foreign(1, 2)), List.of(KEY), 3));
  }

  private void transactionCommands() {
    command("prewrite", new Prewrite(HOLDER, WRITES, SPANS));
    command("one-phase-commit", new OnePhaseCommit(TXN, 1, WRITES));
    command(
        "last-agent-commit",
        LogCommands.KEY_OPERATION_RULES,
        new LastAgentCommit(new OnePhaseCommit(TXN, 1, WRITES), SPANS, Optional.empty()));
    command("commit", new PrimaryTxnCommand.Commit(TXN, KEY, 1, SPANS));
    command("roll-back", new PrimaryTxnCommand.RollBack(TXN, 1, KEY, SPANS));
    command("abandon", new PrimaryTxnCommand.Abandon(TXN, 1, KEY));
    command("push", new PrimaryTxnCommand.Push(TXN, KEY, 1));
    command(
        "resolve-locks",
        new ResolveLocks(List.of(
            new ResolveLocks.Resolution(TXN, ResolveLocks.Fate.COMMITTED, 1, SPANS),
            new ResolveLocks.Resolution(new TxnId(2, 3), ResolveLocks.Fate.ROLLED_BACK, 0, SPANS),
            new ResolveLocks.Resolution(new TxnId(4, 5), ResolveLocks.Fate.PUSHED, 6, SPANS))));
    command(
        "delete-txn-records",
        new DeleteTxnRecords(List.of(new DeleteTxnRecords.Decided(TXN, KEY))));
  }

  private void controlEntries() {
    entry(
        "split",
        new Split(EPOCH, List.of(new Split.NewRegion(KEY, LEFT, List.of(1L, 2L, 3L)))),
        ControlCodec::encode);
    entry(
        "namespace-split",
        new Split(
            EPOCH, List.of(new Split.NewRegion(NamespaceKeys.prefix(1), LEFT, List.of(1L))), true),
        ControlCodec::encode);
    entry("compute-checksum", new ComputeChecksum(1), ControlCodec::encode);
    entry("compute-full-checksum", new ComputeChecksum(1, true), ControlCodec::encode);
    entry("verify-checksum", new VerifyChecksum(1, 2, 3), ControlCodec::encode);
    entry("advance-gc-safe-point", new AdvanceGcSafePoint(1), ControlCodec::encode);
    entry("forget-rollbacks", new ForgetRollbacks(1), ControlCodec::encode);
    entry("raise-epoch", new RaiseEpoch(EPOCH), ControlCodec::encode);
    entry("merge-prepare", new MergeStep.Prepare(EPOCH, REGION), ControlCodec::encode);
    entry("merge-freeze", new MergeStep.Freeze(EPOCH, LEFT, 1), ControlCodec::encode);
    entry("merge-thaw", new MergeStep.Thaw(LEFT, 1), ControlCodec::encode);
    entry("merge-commit", new MergeStep.Commit(1), ControlCodec::encode);
    entry("merge-commit-renewing", new MergeStep.CommitRenewing(1), ControlCodec::encode);
    entry("merge-commit-discarding", new MergeStep.CommitDiscarding(1), ControlCodec::encode);
    entry("merge-abort", new MergeStep.Abort(1), ControlCodec::encode);
  }

  private void dataRecords() {
    byte[] key = VersionKey.encode(Keyspace.USER, KEY, VERSION.modRevision(), VERSION.sub(), false);
    add("version", VERSION, VersionRecord::encode, bytes -> VersionRecord.decode(key, bytes, true));
    add(
        "version-with-idempotency-key",
        VERSION,
        version -> VersionRecord.encode(version, 1, 2),
        bytes -> VersionRecord.decode(key, bytes, true));
    add(
        "change",
        new ChangeRecord.Change(KEY, false, Optional.empty(), OptionalInt.empty()),
        change -> ChangeRecord.encode(new Mutation(change.key(), VERSION, REQUEST)),
        ChangeRecord::decode);
    add(
        "write-lock",
        new WriteLock(KEY, HOLDER, 1, INTENT, SPANS),
        LockCodec::encode,
        LockCodec::decode);
    add("read-lock", new ReadLock(RANGE, HOLDER), LockCodec::encode, LockCodec::decode);
    add(
        "txn-record",
        new TxnRecord(KEY, TXN, 1, 2, SPANS),
        LockCodec::encode,
        LockCodec::decodeRecord);
    add(
        "lease",
        new LeaseRecord(1, 2, 4, 3, true, new KeyRanges(SPANS)),
        LeaseRecord::encode,
        LeaseRecord::decode);
    add(
        "lease-registration",
        new Registration(1, 2, 3, new KeyRanges(SPANS)),
        Registration::encode,
        Registration::decode);
    written("dedupe", () -> DedupeStore.encodeRecord(1, null));
    written(
        "dedupe-refused",
        () -> DedupeStore.encodeRecord(1, new Refusal(RefusalCode.COMPACTED, "text", 2)));
  }

  private void regionRecords() {
    add("descriptor", REGION, RegionMeta::descriptor, RegionMeta::descriptor);
    add(
        "applied-position",
        new RegionMeta.Position(1, 2, 3),
        RegionMeta::position,
        RegionMeta::position);
    add(
        "number",
        300L,
        number -> RegionMeta.number(number),
        bytes -> RegionMeta.number(bytes, "number"));
    for (String state : List.of("EMPTY", "INSTALLING", "HELD", "REMOVED", "DAMAGED", "MERGED")) {
      add(
          "replica-" + state,
          new ReplicaRecord(
              7, ReplicaRecord.State.valueOf(state.replace("DAMAGED", "CORRUPT")), SPANS),
          ReplicaRecord::encode,
          ReplicaRecord::decode);
    }
    add("tombstone", new Tombstone(1, 2), Tombstone::encode, Tombstone::decode);
    add(
        "lineage",
        new Lineage(1, List.of(new Lineage.Ancestor(LEFT, 2))),
        Lineage::encode,
        Lineage::decode);
    add("gc-checkpoint", new GcCheckpoint(1, 2), GcCheckpoint::encode, GcCheckpoint::decode);
    MergeState merge = new MergeState(
        Optional.of(new MergeState.Pending(1, EPOCH, REGION)),
        Optional.of(new MergeState.Frozen(LEFT, 2)),
        List.of(new MergeState.Decision(3, true), new MergeState.Decision(4, false)),
        List.of(new MergeState.Ended(new RegionId(5), 6)));
    add("merge-state", merge, MergeRecord::encode, MergeRecord::decode);
    add(
        "snapshot-chunk",
        new SnapshotChunk("data", List.of(new SnapshotChunk.Entry(KEY, VALUE))),
        SnapshotChunk::encode,
        SnapshotChunk::decode);
    add(
        "snapshot-description",
        new SnapshotDescription(Map.of((byte) 'a', KEY, (byte) 'b', VALUE), false),
        SnapshotDescription::encode,
        SnapshotDescription::decode);
  }

  private void keys() {
    Bytes escaped = Bytes.wrap(new byte[] {'k', 0, 1, (byte) 0xff});
    written("key-of-version", () -> VersionKey.encode(Keyspace.USER, escaped, 1, 2, false));
    written("key-of-deletion", () -> VersionKey.encode(Keyspace.USER, escaped, 1, 2, true));
    written("key-of-change", () -> ChangeRecord.key(LEFT, 1, 2));
    written("key-of-dedupe", () -> DedupeStore.place(KEY, REQUEST));
    written(
        "key-of-read-lock", () -> LockCodec.suffix(new ReadLock(RANGE, HOLDER)).toByteArray());
    written("key-of-lease", () -> LeaseColumnFamily.ownedLease(KeyRange.ALL, 1));
    written(
        "key-of-lease-in-namespace", () -> LeaseColumnFamily.ownedLease(NamespaceKeys.range(2), 1));
    written("key-of-leased-key", () -> LeaseColumnFamily.key(1, KEY));
    written("key-of-lease-registration", () -> LeaseColumnFamily.registration(LEFT, 1));
    written("key-of-region-record", () -> RegionMeta.key(RegionMeta.MERGE, LEFT));
  }

  /** The formats of feature level 5. */
  private void keyOperations() {
    Version expiring = new Version(3_400, 35, 3_300, 37, 0, VALUE).withTtl(3_900);
    Append append = new Append(utf8("log/"), utf8("log/5"), VALUE, 1);
    WriteLock.Intent blind = new WriteLock.Intent(45, false, 0, VALUE, 4_600, true);
    List<ReadWriteSet.Write> writes = List.of(
        new ReadWriteSet.Write(utf8("blind"), new WriteLock.Intent(1, false, 0, VALUE, 0, true)),
        new ReadWriteSet.Write(
            utf8("expiring"), new WriteLock.Intent(2, false, 0, VALUE, 4_600, false)),
        new ReadWriteSet.Write(
            utf8("number"),
            new WriteLock.Intent(3, false, 0, Bytes.EMPTY, 0, true),
            Optional.of(new NumberChange(NumberChange.Kind.ADD, 4))));
    command(
        "put-with-ttl",
        LogCommands.KEY_OPERATION_RULES,
        new Put(KEY, VALUE, 0, true, false, false, 1));
    command(
        "update-add",
        LogCommands.KEY_OPERATION_RULES,
        new Update(KEY, new NumberChange(NumberChange.Kind.ADD, -1)));
    command(
        "update-min",
        LogCommands.KEY_OPERATION_RULES,
        new Update(KEY, new NumberChange(NumberChange.Kind.MIN, 2)));
    command(
        "update-max",
        LogCommands.KEY_OPERATION_RULES,
        new Update(KEY, new NumberChange(NumberChange.Kind.MAX, 3)));
    command("append", LogCommands.KEY_OPERATION_RULES, append);
    command(
        "expire-keys",
        LogCommands.KEY_OPERATION_RULES,
        new ExpireKeys(List.of(new ExpireKeys.Expired(KEY, 1))));
    command(
        "commit-with-append",
        LogCommands.KEY_OPERATION_RULES,
        new CommitWithAppend(new PrimaryTxnCommand.Commit(TXN, KEY, 0, SPANS), append, 2));
    command(
        "last-agent-with-append",
        LogCommands.KEY_OPERATION_RULES,
        new LastAgentCommit(
            new OnePhaseCommit(TXN, 1, WRITES), SPANS, Optional.of(new TxnAppend(append, 2))));
    command("erase", LogCommands.KEY_OPERATION_RULES, new Erase(List.of(new Erase.Entry(KEY, 3))));
    command(
        "restore-with-ttl",
        LogCommands.KEY_OPERATION_RULES,
        new Restore(List.of(new KeyVersion(KEY, expiring)), true));
    command(
        "prewrite-with-flags",
        LogCommands.KEY_OPERATION_RULES,
        new Prewrite(HOLDER, new ReadWriteSet(writes, List.of(RANGE)), SPANS));
    // From feature level 11 on.
    command(
        "prewrite-yielding",
        LogCommands.KEY_OPERATION_RULES,
        new Prewrite(new LockHolder(TXN, 43, KEY, 4_400, true), WRITES, SPANS));
    ReadWriteSet.Write keeping = new ReadWriteSet.Write(
        KEY, new WriteLock.Intent(1, false, 0, VALUE), Optional.empty(), true);
    command(
        "prewrite-keeping-lease",
        LogCommands.KEY_OPERATION_RULES,
        new Prewrite(HOLDER, new ReadWriteSet(List.of(keeping), List.of()), SPANS));
    byte[] key =
        VersionKey.encode(Keyspace.USER, KEY, expiring.modRevision(), expiring.sub(), false);
    add(
        "version-with-ttl",
        expiring,
        version -> VersionRecord.encode(version, 1, 2),
        bytes -> VersionRecord.decode(key, bytes, true));
    add(
        "write-lock-with-flags",
        new WriteLock(KEY, HOLDER, 1, blind, SPANS),
        LockCodec::encode,
        LockCodec::decode);
    add(
        "expiry",
        new KeyExpiry(KEY, 1, 2, 3),
        KeyExpiry::encode,
        bytes -> KeyExpiry.decode(KEY, bytes));
    written("key-of-expiry", () -> LeaseColumnFamily.expiry(KEY));
  }

  private void command(String name, Command command) {
    command(name, LogCommands.RULES, command);
  }

  private void command(String name, int rules, Command command) {
    entry(
        name,
        new LogCommands(rules, EPOCH, List.of(new LoggedCommand(5_100, 52, REQUEST, command))),
        LogCodec::encode);
  }

  private <T extends RegionEntry> void entry(String name, T entry, Function<T, byte[]> writer) {
    add(name, entry, writer, LogCodec::decodeAny);
  }

  private <T> void add(
      String name, T value, Function<T, byte[]> writer, Function<byte[], ?> reader) {
    samples.add(GoldenSample.of(name, value, writer, reader));
  }

  private void written(String name, Supplier<byte[]> writer) {
    samples.add(GoldenSample.written(name, writer));
  }
}

package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.RegionId;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.Append;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Result;
import io.quorate.region.command.Update;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.command.lease.ExpireKeys;
import io.quorate.region.command.txn.CommitWithAppend;
import io.quorate.region.command.txn.DeleteTxnRecords;
import io.quorate.region.command.txn.LastAgentCommit;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.command.txn.TxnAppend;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies times to live, updates, appends and blind writes to a real store, through the log's
 * encoding.
 */
final class KeyOperationsTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes LOG = Bytes.utf8("log/");
  private static final TxnId TXN = new TxnId(1, 2);

  @TempDir
  private Path directory;

  private TestStore store;
  private RegionStore region;
  private long index = 1;

  @BeforeEach
  void open() {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    region = store.create(7, KeyRange.of(Bytes.EMPTY, SequentialKeys.of(LOG, 100)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Outcome apply(long revision, Command command) {
    return apply(revision, IdempotencyKey.NONE, command);
  }

  private Outcome apply(long revision, IdempotencyKey key, Command command) {
    LogCommands entry = LogCommands.of(
        region.descriptor().epoch(), List.of(new LoggedCommand(revision, 1, key, command)));
    assertThat(LogCodec.decode(LogCodec.encode(entry))).isEqualTo(entry);
    Outcome outcome = Entries.applyAt(region, ++index, entry.commands()).get(0);
    // Later commands must find everything on disk.
    store.forget();
    region = store.store().open(new RegionId(7));
    return outcome;
  }

  private static Put put(String value, long ttlMillis) {
    return new Put(KEY, Bytes.utf8(value), 0, false, false, false, ttlMillis);
  }

  private static Update add(long delta) {
    return new Update(KEY, new NumberChange(NumberChange.Kind.ADD, delta));
  }

  private static RefusalCode code(Outcome outcome) {
    return ((Outcome.Refused) outcome).refusal().code();
  }

  private static ExpireKeys expire(long modRevision) {
    return new ExpireKeys(List.of(new ExpireKeys.Expired(KEY, modRevision)));
  }

  private static Prewrite prewrite(
      long start, Bytes key, boolean delete, Optional<NumberChange> update) {
    ReadWriteSet.Write write = new ReadWriteSet.Write(
        key, new WriteLock.Intent(0, delete, 0, Bytes.EMPTY, 0, true), update);
    return new Prewrite(
        new LockHolder(TXN, start, key, 1_000),
        new ReadWriteSet(List.of(write), List.of()),
        List.of());
  }

  @Test
  void onlyTheNamedVersionExpires() {
    apply(5, put("1", 700));
    apply(6, add(1));
    assertThat(region.leaseRecords().expiries(KeyRange.ALL, 100))
        .containsExactly(new KeyExpiry(KEY, 6, 700, 0));
    apply(7, expire(5));
    assertThat(region.newest(KEY)).isEqualTo(new Version(6, 0, 5, 2, 0, Bytes.utf8("2"), 700));
    apply(8, expire(6));
    assertThat(region.newest(KEY).isLive()).isFalse();
    assertThat(region.leaseRecords().expiries(KeyRange.ALL, 100)).isEmpty();
  }

  @Test
  void aKeptDeadlineEndsLaterVersionsUntilTheTimeStartsAgain() {
    apply(5, new Update(KEY, add(1).change(), true, 700));
    apply(6, new Put(KEY, Bytes.utf8("3"), 0, false, false, false, 900, true));
    assertThat(region.leaseRecords().expiries(KeyRange.ALL, 100))
        .containsExactly(new KeyExpiry(KEY, 5, 700, 0));
    apply(7, expire(5));
    assertThat(region.newest(KEY).isLive()).isFalse();

    // Within one entry the expiry must see the new time, which is not on disk yet.
    apply(8, put("1", 700));
    List<LoggedCommand> commands = List.of(
        new LoggedCommand(9, 1, IdempotencyKey.NONE, add(1)),
        new LoggedCommand(10, 1, IdempotencyKey.NONE, new Update(KEY, add(1).change(), true, 0)),
        new LoggedCommand(11, 1, IdempotencyKey.NONE, expire(8)));
    Entries.applyAt(region, ++index, commands);
    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("3"));
    apply(12, expire(9));
    assertThat(region.newest(KEY).isLive()).isFalse();
  }

  @Test
  void aPlainPutRemovesTheTimeToLive() {
    apply(5, put("1", 700));
    apply(6, put("1", 0));
    assertThat(region.leaseRecords().expiries(KeyRange.ALL, 100)).isEmpty();
  }

  @Test
  void aLockedKeyDoesNotExpire() {
    apply(5, put("1", 700));
    apply(0, prewrite(5, KEY, false, Optional.of(add(1).change())));
    assertThat(((Outcome.Done) apply(6, expire(5))).result())
        .isEqualTo(new Result.Leased(0, 0, 0, List.of(), 0, true));
    apply(0, new PrimaryTxnCommand.Commit(TXN, KEY, 7, List.of()));
    assertThat(region.leaseRecords().expiries(KeyRange.ALL, 100))
        .containsExactly(new KeyExpiry(KEY, 7, 700, 0));
  }

  @Test
  void aRetriedUpdateReturnsItsFirstResult() {
    Outcome first = apply(5, new IdempotencyKey(9, 1, 0, false), add(3));
    apply(6, add(10));
    assertThat(apply(7, new IdempotencyKey(9, 1, 0, true), add(3)))
        .isEqualTo(first)
        .isEqualTo(new Outcome.Done(5, new Result.Updated(3)));
    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("13"));
  }

  @Test
  void anUpdateWithoutAResultWritesNothing() {
    long revision = 4;
    for (String value :
        List.of("", "1.5", " 1", "\u0663", "9223372036854775807", "9223372036854775808")) {
      apply(++revision, put(value, 0));
      assertThat(code(apply(++revision, add(1)))).as(value).isEqualTo(RefusalCode.NOT_A_NUMBER);
      assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8(value));
    }
  }

  @Test
  void aRetriedAppendIsFoundAlsoWhenTheSequenceHasLeftTheRegion() {
    Append append = new Append(LOG, SequentialKeys.of(LOG, 0), KEY, 0);
    Outcome first = apply(5, new IdempotencyKey(9, 1, 0, false), append);
    assertThat(region.newest(SequentialKeys.of(LOG, 5)).value()).isEqualTo(KEY);
    assertThat(apply(200, new IdempotencyKey(9, 1, 0, true), append)).isEqualTo(first);
    assertThat(code(apply(201, new IdempotencyKey(9, 2, 0, true), append)))
        .isEqualTo(RefusalCode.SEQUENCE_MOVED);
  }

  @Test
  void aLateCopyOfABlindPrewriteDoesNotLockACommittedPrimaryAgain() {
    apply(5, put("1", 0));
    Prewrite prewrite = prewrite(4, KEY, false, Optional.of(add(1).change()));
    assertThat(apply(0, prewrite)).isInstanceOf(Outcome.Done.class);
    apply(0, new PrimaryTxnCommand.Commit(TXN, KEY, 6, List.of()));
    apply(0, new DeleteTxnRecords(List.of(new DeleteTxnRecords.Decided(TXN, KEY))));
    assertThat(code(apply(0, prewrite))).isEqualTo(RefusalCode.TXN_UNKNOWN);
    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("2"));
  }

  @Test
  void aCommitWithAnAppendRollsBackIfTheSequenceHasLeftTheRegion() {
    Bytes primary = SequentialKeys.of(LOG, 4).next();
    CommitWithAppend commit = new CommitWithAppend(
        new PrimaryTxnCommand.Commit(TXN, primary, 0, List.of()),
        new Append(LOG, primary, KEY, 0),
        0);
    apply(0, prewrite(4, primary, true, Optional.empty()));
    assertThat(code(apply(200, commit))).isEqualTo(RefusalCode.ROLLED_BACK);
    assertThat(region.locks().isEmpty()).isTrue();
    assertThat(code(apply(50, commit))).isEqualTo(RefusalCode.ROLLED_BACK);
    assertThat(region.newest(SequentialKeys.of(LOG, 50)).isLive()).isFalse();
  }

  private static LastAgentCommit countAndAppend() {
    ReadWriteSet count = prewrite(4, KEY, false, Optional.of(add(1).change())).what();
    return new LastAgentCommit(
        new OnePhaseCommit(TXN, 4, count),
        List.of(),
        Optional.of(new TxnAppend(new Append(LOG, SequentialKeys.of(LOG, 4), KEY, 0), 1)));
  }

  @Test
  void aRepeatedLastAgentCountsAndAppendsOnce() {
    Outcome first = apply(50, new IdempotencyKey(9, 1, 4, false), countAndAppend());
    apply(0, new DeleteTxnRecords(List.of(new DeleteTxnRecords.Decided(TXN, KEY))));
    assertThat(apply(60, new IdempotencyKey(9, 1, 4, true), countAndAppend())).isEqualTo(first);
    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("1"));
    assertThat(region.newest(SequentialKeys.of(LOG, 50)).isLive()).isTrue();
    assertThat(region.newest(SequentialKeys.of(LOG, 60)).isLive()).isFalse();
  }

  @Test
  void aLastAgentWritesNothingIfTheSequenceHasLeftTheRegion() {
    assertThat(code(apply(200, countAndAppend()))).isEqualTo(RefusalCode.ROLLED_BACK);
    assertThat(region.newest(KEY).isLive()).isFalse();
  }
}

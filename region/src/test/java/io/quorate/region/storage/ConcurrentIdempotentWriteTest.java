package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Result;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A one-phase commit that is retried with its idempotency key is executed once, and returns the
 * first response again.
 */
final class ConcurrentIdempotentWriteTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");

  @TempDir
  private Path directory;

  private TestStore disk;
  private RegionStore region;
  private long index = 1;

  @BeforeEach
  void open() {
    disk = new TestStore(directory.resolve("one"), SharedStoreConfig.defaults());
    region = disk.create(7, KeyRange.ALL);
    assertThat(apply(5, IdempotencyKey.NONE, Put.of(A, Bytes.utf8("old"))))
        .isInstanceOf(Outcome.Done.class);
  }

  @AfterEach
  void close() {
    disk.close();
  }

  private Outcome apply(long revision, IdempotencyKey idempotencyKey, Command command) {
    LoggedCommand loggedCommand =
        new LoggedCommand(revision, region.descriptor().epoch().version(), idempotencyKey, command);
    return Entries.applyAt(region, ++index, List.of(loggedCommand)).get(0);
  }

  private static ReadWriteSet.Write write(Bytes key, int sub) {
    return new ReadWriteSet.Write(key, new WriteLock.Intent(sub, false, 0, Bytes.utf8("new")));
  }

  /** Has read a and b at revision 5, and writes both. */
  private static final OnePhaseCommit BOTH = new OnePhaseCommit(
      new TxnId(1, 2), 5, new ReadWriteSet(List.of(write(A, 0), write(B, 1)), List.of()));

  private static IdempotencyKey idempotencyKey(boolean repeated) {
    return new IdempotencyKey(9, 1, 5, repeated);
  }

  private static void refused(Outcome outcome, RefusalCode code) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().code()).isEqualTo(code));
  }

  @Test
  void retryReturnsTheFirstResult() {
    Outcome done = new Outcome.Done(6, Result.Prewritten.DONE);
    assertThat(apply(6, idempotencyKey(false), BOTH)).isEqualTo(done);
    assertThat(apply(7, idempotencyKey(true), BOTH)).isEqualTo(done);
    // This also holds after other writes and locks of its keys, and after a restart of the replica.
    assertThat(apply(8, IdempotencyKey.NONE, Put.of(A, Bytes.utf8("newer"))))
        .isInstanceOf(Outcome.Done.class);
    Prewrite lock = new Prewrite(
        new LockHolder(new TxnId(3, 4), 8, B, 1000),
        new ReadWriteSet(List.of(write(B, 0)), List.of()),
        List.of());
    assertThat(apply(0, IdempotencyKey.NONE, lock)).isInstanceOf(Outcome.Done.class);
    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    assertThat(apply(9, idempotencyKey(true), BOTH)).isEqualTo(done);
  }

  @Test
  void withoutAnIdempotencyKeyARetryConflictsWithItself() {
    assertThat(apply(6, IdempotencyKey.NONE, BOTH)).isInstanceOf(Outcome.Done.class);
    refused(apply(7, IdempotencyKey.NONE, BOTH), RefusalCode.WRITE_CONFLICT);
  }

  @Test
  void refusalOfARetryIsFinalForALateFirstAttempt() {
    assertThat(apply(6, IdempotencyKey.NONE, Put.of(A, Bytes.utf8("between"))))
        .isInstanceOf(Outcome.Done.class);
    refused(apply(7, idempotencyKey(true), BOTH), RefusalCode.WRITE_CONFLICT);
    refused(apply(8, idempotencyKey(false), BOTH), RefusalCode.WRITE_CONFLICT);
  }

  @Test
  void lockConflictIsNotAFinalResult() {
    Prewrite lock = new Prewrite(
        new LockHolder(new TxnId(3, 4), 5, B, 1000),
        new ReadWriteSet(List.of(write(B, 0)), List.of()),
        List.of());
    assertThat(apply(0, IdempotencyKey.NONE, lock)).isInstanceOf(Outcome.Done.class);
    refused(apply(6, idempotencyKey(true), BOTH), RefusalCode.LOCKED);
    assertThat(apply(
            0,
            IdempotencyKey.NONE,
            new PrimaryTxnCommand.RollBack(new TxnId(3, 4), 5, B, List.of())))
        .isInstanceOf(Outcome.Done.class);
    assertThat(apply(7, idempotencyKey(true), BOTH))
        .isEqualTo(new Outcome.Done(7, Result.Prewritten.DONE));
  }
}

package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.lease.LeaseKeyCommand.Attach;
import io.quorate.region.command.lease.LeaseKeyCommand.DeleteKeys;
import io.quorate.region.command.lease.LeaseOwnerCommand.Checkpoint;
import io.quorate.region.command.lease.LeaseOwnerCommand.Grant;
import io.quorate.region.command.lease.LeaseOwnerCommand.Register;
import io.quorate.region.command.lease.LeaseOwnerCommand.Revoke;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.storage.format.Head;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/**
 * Commands about leases that arrive too late, or find no memory. Each test has a lease of its own.
 */
class LeaseRulesTest {
  private static final long TERM = 5;

  private static TestStore store;
  private static RegionStore region;
  private static long revision = 1;

  @BeforeAll
  static void open(@TempDir Path directory) {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    region = store.create(1, KeyRange.ALL);
  }

  @AfterAll
  static void close() {
    store.close();
  }

  private static Outcome apply(Command command) {
    LoggedCommand logged = new LoggedCommand(
        LoggedCommand.needsRevision(command) ? ++revision : 0,
        region.descriptor().epoch().version(),
        IdempotencyKey.NONE,
        command);
    return Entries.apply(
            region, Entries.at(region, region.appliedIndex() + 1, TERM, List.of(logged)))
        .get(0);
  }

  private static void isDone(Command command) {
    assertThat(apply(command)).isInstanceOf(Outcome.Done.class);
  }

  private static void isRefused(Command command, RefusalCode code) {
    assertThat(apply(command))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal().code()).isEqualTo(code));
  }

  /** The leader of a later term may have renewed the lease. */
  @Test
  void onlyTheCurrentLeaderReportsAnExpiryOrARemainingTime() {
    isDone(new Grant(1, 10));

    isRefused(new Revoke(1, 0, TERM - 1), RefusalCode.INVALID_ARGUMENT);
    isRefused(new Checkpoint(TERM - 1, List.of()), RefusalCode.INVALID_ARGUMENT);
    isDone(new Revoke(1, 0, TERM));
  }

  /** The revocation would miss the keys of the new range. */
  @Test
  void aLeaseThatIsBeingRevokedTakesNoFurtherRange() {
    isDone(new Grant(2, 10));
    isDone(new Register(2, KeyRange.prefix(Bytes.utf8("a"))));
    isDone(new Revoke(2, 0, 0));

    isRefused(new Register(2, KeyRange.prefix(Bytes.utf8("b"))), RefusalCode.LEASE_NOT_FOUND);
  }

  @Test
  void aRevocationFreesTheMemoryForAnotherGrant() {
    long second = Duration.ofSeconds(1).toNanos();
    RequestMemory accounts = RequestMemory.ofHeap();
    MemoryPool leases = accounts.pool(RequestMemory.State.LEASES);
    leases.add(leases.limit() - (region.leaseRecords().count() + 1) * ReplicaMemory.LEASE_BYTES);
    ReplicaMemory memory = new ReplicaMemory(accounts, List.of(region), new NewestCache(0));
    assertThat(memory.admitsLease(NamespaceKeys.DEFAULT, 0)).isTrue();

    isDone(new Grant(4, 10));
    assertThat(memory.admitsLease(NamespaceKeys.DEFAULT, second)).isFalse();

    isDone(new Revoke(4, 0, 0));
    assertThat(memory.admitsLease(NamespaceKeys.DEFAULT, 2 * second)).isTrue();
  }

  @Test
  void theCacheYieldsMemoryToOtherStateAndTakesItBack() {
    RequestMemory accounts = RequestMemory.ofHeap();
    NewestCache cache = new NewestCache(1 << 20);
    ReplicaMemory memory = new ReplicaMemory(accounts, List.of(), cache);
    Bytes key = Bytes.utf8("cached");
    Head head = Head.NONE;
    cache.fill(key, head, () -> true);

    accounts.state().add(accounts.state().limit());
    memory.update(0);
    assertThat(cache.get(key)).isNull();

    accounts.state().release(accounts.state().limit());
    memory.update(0);
    cache.fill(key, head, () -> true);
    assertThat(cache.get(key)).isNotNull();
  }

  /** Otherwise the retries of many revocations take longer than their timeout, and never end. */
  @Test
  void aRepeatedDeletionDoesNotPassTheDeletedKeysOfOtherLeases() {
    Bytes at = Bytes.utf8("a");
    isDone(new Attach(6, 1, KeyRange.ALL, ++revision));
    for (int i = 0; i < 100; i++) {
      isDone(new Put(Bytes.utf8("leased/" + i), Bytes.EMPTY, 6, false, false, false));
    }
    isDone(new DeleteKeys(at, 5, 1));
    isDone(new DeleteKeys(at, 6, 1));
    RocksDB db = store.database().db();
    db.setPerfLevel(PerfLevel.ENABLE_COUNT);
    db.getPerfContext().reset();

    isDone(new DeleteKeys(at, 5, 1));

    assertThat(db.getPerfContext().getInternalDeleteSkippedCount()).isZero();
  }

  @Test
  void aLateRegistrationDoesNotReviveALease() {
    Attach attach = new Attach(3, 1, KeyRange.ALL, revision);
    isDone(attach);
    isDone(new DeleteKeys(Bytes.utf8("a"), 3, 1));
    isRefused(attach, RefusalCode.LEASE_NOT_FOUND);

    // This removes the record of the lease's end.
    region
        .changes()
        .advanceGcSafePoint(region.appliedIndex() + 1, TERM, new AdvanceGcSafePoint(++revision));
    isRefused(attach, RefusalCode.INVALID_ARGUMENT);
  }
}

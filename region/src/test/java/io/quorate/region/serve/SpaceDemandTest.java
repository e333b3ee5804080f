package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.Put;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Txn;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.command.txn.OnePhaseCommit;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests that are refused when a store is out of disk space, and the regions concerned. */
class SpaceDemandTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final TxnId TXN = new TxnId(1, 2);
  private static final Put PUT = Put.of(KEY, Bytes.utf8("v"));
  private static final DeleteRange DELETE = new DeleteRange(KeyRange.single(KEY), false);

  private static ReadWriteSet writes(boolean delete) {
    return new ReadWriteSet(
        List.of(new ReadWriteSet.Write(KEY, new WriteLock.Intent(0, delete, 0, Bytes.EMPTY))),
        List.of());
  }

  private static Prewrite prewrite(boolean delete) {
    return new Prewrite(new LockHolder(TXN, 5, KEY, 1_000), writes(delete), List.of());
  }

  @Test
  void requestsThatAddDataNeedSpace() {
    assertThat(List.of(
            PUT,
            new Restore(List.of()),
            new LeaseOwnerCommand.Grant(7, 60),
            new Txn(List.of(), List.of(PUT), List.of()),
            new Txn(List.of(), List.of(DELETE), List.of(PUT)),
            new Txn(List.of(), List.of(new Txn(List.of(), List.of(), List.of(PUT))), List.of()),
            prewrite(false),
            new OnePhaseCommit(TXN, 5, writes(false))))
        .allMatch(Command::addsData);
  }

  @Test
  void deletesAndReleasesNeedNoSpace() {
    assertThat(List.of(
            DELETE,
            new LeaseOwnerCommand.Revoke(7, 5, 1),
            new Txn(List.of(), List.of(DELETE), List.of()),
            prewrite(true),
            new OnePhaseCommit(TXN, 5, writes(true))))
        .noneMatch(Command::addsData);
  }

  @Test
  void oneFullStoreStopsItsRegionsOnly() {
    SpaceGate gate = new SpaceGate();
    assertThat(gate.refuses(region(1, 2))).isFalse();
    gate.setStores(List.of(new StoreId(2)));
    assertThat(gate.refuses(region(1, 2))).isTrue();
    assertThat(gate.refuses(region(1, 3))).isFalse();
    gate.setSelf(true);
    assertThat(gate.refuses(region(1, 3))).isTrue();
    gate.setSelf(false);
    gate.setStores(List.of());
    assertThat(gate.refuses(region(1, 2))).isFalse();
  }

  private static RegionDescriptor region(long... stores) {
    return new RegionDescriptor(
        new RegionId(9),
        KeyRange.ALL,
        new RegionEpoch(1, 1),
        Arrays.stream(stores)
            .mapToObj(store -> new Peer(new StoreId(store), store + 10, PeerRole.VOTER))
            .toList());
  }
}

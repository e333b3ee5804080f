package io.quorate.client.txn;

import static io.quorate.client.txn.LockVerdict.RequestKind.READ_AT;
import static io.quorate.client.txn.LockVerdict.RequestKind.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A read passes only a transaction that commits above its revision. A write passes none. */
class LockVerdictTest {
  @Test
  void aCommitIsAppliedUnlessItIsAfterTheRead() {
    PrimaryState committed = new PrimaryState.Committed(10, List.of());
    assertThat(LockVerdict.of(committed, READ_AT, 9)).isEqualTo(LockVerdict.PASS);
    assertThat(LockVerdict.of(committed, READ_AT, 10)).isEqualTo(LockVerdict.RESOLVE);
    assertThat(LockVerdict.of(committed, WRITE, 0)).isEqualTo(LockVerdict.RESOLVE);
  }

  @Test
  void aLiveTransactionIsAwaitedUnlessItCanOnlyCommitAfterTheRead() {
    PrimaryState live = new PrimaryState.Live(1000, 10, List.of());
    assertThat(LockVerdict.of(live, READ_AT, 9)).isEqualTo(LockVerdict.PASS);
    assertThat(LockVerdict.of(live, READ_AT, 10)).isEqualTo(LockVerdict.WAIT);
    assertThat(LockVerdict.of(live, WRITE, 0)).isEqualTo(LockVerdict.WAIT);
  }

  @Test
  void aMissingRecordIsNoRollback() {
    assertThat(LockVerdict.of(new PrimaryState.RolledBack(List.of()), READ_AT, 9))
        .isEqualTo(LockVerdict.RESOLVE);
    assertThat(LockVerdict.of(new PrimaryState.Absent(), READ_AT, 9))
        .isEqualTo(LockVerdict.CHECK_AGAIN);
  }
}

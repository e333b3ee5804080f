package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.admission.FairShare;
import io.quorate.memory.RequestMemory.Holding;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.RequestMemory.State;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
  private static final long MB = 1 << 20;
  private static final long HEAP = 228 * MB;
  private static final long STATE = MemoryBudget.stateBytes(HEAP);

  private final RequestMemory memory = new RequestMemory(
      MemoryBudget.requestBytes(HEAP), Duration.ZERO, Spool.temporary(), Long.MAX_VALUE, HEAP);

  /** Returns what the account has granted until its first refusal. */
  private static long fill(MemoryPool account) {
    long granted = 0;
    while (account.tryReserve(1024)) {
      granted += 1024;
    }
    return granted;
  }

  /** The launcher's collector reports 210 of the 228 MiB that a total of 704 MiB gives. */
  @Test
  void theUsableHeapOf704MebibytesHolds25000WatchesOfShortKeys() {
    long heap = 210 * MB;
    RequestMemory usable = new RequestMemory(
        MemoryBudget.requestBytes(heap), Duration.ZERO, Spool.temporary(), Long.MAX_VALUE, heap);

    assertThat(usable.pool(State.ETCD_WATCHES).tryReserve(25_000 * (1_536 + 30)))
        .isTrue();
    assertThat(usable.pool(State.REGION_WATCHES).tryReserve(25_000 * (768 + 31)))
        .isTrue();
  }

  @Test
  void anAccountKeepsRefusingFromItsThirdSecondWithRefusalsForAMinute() {
    MemoryPool ofTenant = memory.of(1).pool(State.REGION_WATCHES);
    for (long millis : new long[] {0, 300, 600, 5_000}) {
      fill(ofTenant);
      assertThat(memory.checkRefusals(millis * 1_000_000)).isEmpty();
    }
    fill(ofTenant);
    assertThat(memory.checkRefusals(Duration.ofSeconds(9).toNanos()))
        .containsExactly("region watches");
    assertThat(memory.checkRefusals(Duration.ofSeconds(60).toNanos())).hasSize(1);
    assertThat(memory.checkRefusals(Duration.ofSeconds(61).toNanos())).isEmpty();
  }

  @Test
  void allKindsOfStateTogetherStayWithinTheirLimitAndEachGetsSome() {
    long ofEtcd = fill(memory.pool(State.ETCD_WATCHES));
    long ofRegions = fill(memory.pool(State.REGION_WATCHES));
    assertThat(ofEtcd + ofRegions).isEqualTo(STATE / 16 * 13);
    assertThat(ofRegions).isBetween(ofEtcd / 2, ofEtcd);
    assertThat(fill(memory.pool(State.LEASES))).isEqualTo(STATE / 32);
    assertThat(fill(memory.pool(State.OPEN_CALLS))).isEqualTo(STATE / 32 * 3);
    assertThat(fill(memory.pool(State.LOCKS))).isEqualTo(STATE / 16);

    assertThat(memory.state().free()).isZero();
    assertThat(memory.pool(Part.CALLS).tryReserve(MB)).isTrue();
  }

  @Test
  void tenantsThatTakeAllTheyCanLeaveSomeForTheOthers() {
    long limit = memory.pool(State.ETCD_WATCHES).limit();
    long free = limit - FairShare.reserve(limit);
    for (int tenant = 1; tenant <= 5; tenant++) {
      long granted = fill(memory.of(tenant).pool(State.ETCD_WATCHES));
      assertThat(granted).isCloseTo(free / 4 * 3, within(1024L));
      free -= granted;
    }
    assertThat(fill(memory.pool(State.ETCD_WATCHES))).isEqualTo(FairShare.reserve(limit) + free);
  }

  @Test
  void tenantsWithEveryKindOfMemoryLeaveSomeOfEachToTheOperator() {
    for (int tenant = 1; tenant <= 8; tenant++) {
      memory.of(tenant).pools().forEach(RequestMemoryTest::fill);
    }

    assertThat(memory.pools()).allMatch(pool -> pool.free() >= 128 << 10);
  }

  @Test
  void measuredLeasesTakeMemoryFromWatchesUntilTheyEnd() {
    MeasuredUse leases = new MeasuredUse(namespace -> memory.of(namespace).pool(State.LEASES));
    MemoryPool watches = memory.pool(State.ETCD_WATCHES);

    leases.set(Map.of(0, STATE, 7, MB));
    assertThat(watches.tryReserve(1)).isFalse();

    leases.set(Map.of(0, 2 * MB));
    assertThat(memory.state().used()).isEqualTo(2 * MB);
    assertThat(memory.of(7).pool(State.LEASES).used()).isZero();
    assertThat(watches.tryReserve(1)).isTrue();
  }

  @Test
  void holdingsNameTheNamespaceAndTheAccount() {
    MemoryPool responses = memory.pool(Part.RESPONSES);
    MemoryPool watches = memory.pool(State.REGION_WATCHES);
    assertThat(responses.tryReserve(10)).isTrue();
    assertThat(memory.of(3).pool(Part.RESPONSES).tryReserve(30)).isTrue();
    assertThat(memory.of(4).pool(State.REGION_WATCHES).tryReserve(20)).isTrue();

    assertThat(memory.holdings())
        .containsExactly(
            new Holding(3, "answers", 30, responses.limit()),
            new Holding(4, "region watches", 20, watches.limit()),
            new Holding(0, "answers", 10, responses.limit()));
  }
}

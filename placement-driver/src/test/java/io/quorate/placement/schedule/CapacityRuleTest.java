package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.CapacityAdvice;
import io.quorate.proto.CapacityAdvice.Verdict;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CapacityRuleTest {
  private static final int SATURATED = 1_001;
  private static final int IDLE = 1;

  private final List<StoreStatus> stores = new ArrayList<>();
  private final List<RegionInfo> regions = new ArrayList<>();

  private void stores(int count, StoreStats.Builder stats) {
    for (int i = 0; i < count; i++) {
      StoreStatus.Builder store = StoreStatus.newBuilder().setStats(stats);
      store.getStoreBuilder().setStoreId(stores.size() + 1L).setState(StoreState.UP);
      stores.add(store.build());
    }
  }

  private void stores(int count, int processorWait) {
    stores(count, StoreStats.newBuilder().setProcessorWait(processorWait).setDiskWait(IDLE));
  }

  private void region(long keysPerSecond, String splitKey) {
    RegionDescriptor region = new RegionDescriptor(
        new RegionId(regions.size() + 1L),
        KeyRange.ALL,
        RegionEpoch.FIRST,
        List.of(Peer.voter(1, 1)));
    RegionHeartbeat heartbeat = RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(region))
        .setLeader(Wire.peer(Peer.voter(1, 1)))
        .setIntervalMs(1_000)
        .setWrittenKeys(keysPerSecond)
        .setLoadSplitKey(ByteString.copyFromUtf8(splitKey))
        .build();
    regions.add(RegionInfo.of(heartbeat, RegionInfo.of(heartbeat, null, 0), 1));
  }

  private Optional<CapacityAdvice> advice() {
    return new CapacityRule(stores, () -> regions, ScheduleConfig.defaults()).advice();
  }

  private void assertAdvice(Verdict verdict, String text) {
    assertThat(advice().orElseThrow().getVerdict()).isEqualTo(verdict);
    assertThat(advice().orElseThrow().getText()).contains(text);
  }

  @Test
  void aFurtherStoreHelpsUntilOneHasCapacityToSpare() {
    region(5_000, "m");
    stores(1, SATURATED);
    assertAdvice(Verdict.ADD_A_STORE, "from a total of 4");

    stores(2, SATURATED);
    assertAdvice(Verdict.ADD_A_STORE, "on another machine would help");

    stores(1, IDLE);
    assertAdvice(Verdict.BALANCING, "store 4 can take more load");
  }

  @Test
  void noStoreHelpsAgainstOneHotKey() {
    stores(3, SATURATED);
    region(1_000, "m");
    region(5_000, "");

    assertAdvice(Verdict.HOT_KEY, "one key of region 2");
  }

  @Test
  void whatOtherProgramsUseCausesNoAdvice() {
    stores(
        3,
        StoreStats.newBuilder()
            .setProcessorWait(SATURATED)
            .setCapacityBytes(100)
            .setAvailableBytes(20)
            .setUsedBytes(10));
    region(0, "");
    assertThat(advice()).isEmpty();

    stores.replaceAll(store -> store.toBuilder()
        .setStats(store.getStats().toBuilder().setUsedBytes(70))
        .build());
    assertAdvice(Verdict.ADD_A_STORE, "all disks are over 70 % full");
  }
}

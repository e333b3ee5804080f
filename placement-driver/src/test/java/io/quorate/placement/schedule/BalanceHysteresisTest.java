package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.StoreDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fourth store lacks its share, so the scheduler plans moves whenever it runs. */
class BalanceHysteresisTest {
  private static final ScheduleConfig CONFIG = ScheduleConfig.defaults();
  private static final int REGIONS = 8;
  private static final long REGION_BYTES = 100 << 20;

  /** With these on the fourth store, the fullest one has three regions more. */
  private static final int NEARLY_ITS_SHARE = 4;

  private final SimPlacementCluster cluster = new SimPlacementCluster();
  private final BalanceHysteresis hysteresis = new BalanceHysteresis();

  private void createRegions(int onFourthStore) {
    LongStream.rangeClosed(1, 4).forEach(store -> cluster.store(store, Map.of()));
    for (int region = 0; region < REGIONS; region++) {
      long id = region + 1L;
      long without = region < onFourthStore ? 3 - region % 3 : 4;
      List<Peer> peers = LongStream.rangeClosed(1, 4)
          .filter(store -> store != without)
          .mapToObj(store -> Peer.voter(store, 10 * id + store))
          .toList();
      cluster.region(id, border(region), border(region + 1), REGION_BYTES, peers, /* led= */ true);
    }
  }

  private static Bytes border(int region) {
    return region % REGIONS == 0 ? Bytes.EMPTY : Bytes.utf8("k" + region);
  }

  @Test
  void marginalMoveStartsAfterAChange() {
    createRegions(NEARLY_ITS_SHARE);
    rest(20);
    assertThat(minute()).isNotEmpty();
  }

  @Test
  void marginalMoveNeverStartsAtRest() {
    createRegions(NEARLY_ITS_SHARE);
    rest(40);
    assertThat(planned()).isNotEmpty();
    for (int minute = 0; minute < 100; minute++) {
      assertThat(minute()).isEmpty();
    }
    assertThat(hysteresis.describe()).singleElement().asString().contains("greater difference");
  }

  @Test
  void clearMoveStartsAtRest() {
    createRegions(0);
    rest(40);
    assertThat(minute()).isNotEmpty();
  }

  /** A held move hides the later ones of its round, since the plan counts it as done. */
  @ParameterizedTest
  @ValueSource(ints = {16, 17, 34})
  void everyRegionIsPlannedFirstInSomeRound(int regions) {
    LongStream.rangeClosed(1, 4).forEach(store -> cluster.store(store, Map.of()));
    for (long id = 1; id <= regions; id++) {
      long replicas = 10 * id;
      cluster.region(
          id,
          id == 1 ? Bytes.EMPTY : Bytes.utf8("k" + (100 + id)),
          id == regions ? Bytes.EMPTY : Bytes.utf8("k" + (101 + id)),
          id % 4 == 0 ? 4 * REGION_BYTES : REGION_BYTES,
          LongStream.rangeClosed(1, 3)
              .mapToObj(store -> Peer.voter(store, replicas + store))
              .toList(),
          /* led= */ true);
    }

    assertThat(Stream.generate(() -> planned().get(0).id()).limit(regions)).doesNotHaveDuplicates();
  }

  @Test
  void newStoreEndsTheRest() {
    createRegions(NEARLY_ITS_SHARE);
    rest(40);
    List<Operator> marginal = planned();
    cluster.store(5, Map.of());
    assertThat(hysteresis.withoutHeld(cluster.view(), CONFIG, marginal)).isEqualTo(marginal);
    assertThat(minute()).isNotEmpty();
    assertThat(hysteresis.describe()).isEmpty();
  }

  @Test
  void rebootDoesNotEndTheRest() {
    createRegions(NEARLY_ITS_SHARE);
    rest(40);
    cluster.change(1, StoreDescriptor.State.UP, StoreDescriptor.State.DISCONNECTED);
    rest(5);
    cluster.change(1, StoreDescriptor.State.UP, StoreDescriptor.State.UP);
    assertThat(planned()).isNotEmpty();
    assertThat(minute()).isEmpty();
  }

  @Test
  void resumedSchedulerEndsTheRest() {
    createRegions(NEARLY_ITS_SHARE);
    for (int minute = 0; minute < 40; minute++) {
      assertThat(round(Set.of(BalanceRegions.NAME), List.of())).isEmpty();
    }
    assertThat(minute()).isNotEmpty();
  }

  @Test
  void diskJustAboveHighSpaceRatioStartsNoMoveAtRest() {
    createRegions(NEARLY_ITS_SHARE);
    fillFirstDisk(69);
    rest(40);
    fillFirstDisk(72);
    assertThat(planned()).isNotEmpty();
    assertThat(minute()).isEmpty();
    fillFirstDisk(75);
    assertThat(minute()).isNotEmpty();
  }

  private void fillFirstDisk(int percent) {
    long capacity = 10 * REGION_BYTES;
    long used = capacity / 100 * percent;
    cluster.disk(1, new StoreView.Disk(capacity, capacity - used, used));
  }

  @Test
  void storeThatIsLowOnSpaceIsExempt() {
    createRegions(NEARLY_ITS_SHARE);
    long capacity = 10 * REGION_BYTES;
    cluster.disk(1, new StoreView.Disk(capacity, capacity / 10, REGIONS * REGION_BYTES));
    rest(40);
    assertThat(minute())
        .isNotEmpty()
        .allMatch(move -> move.steps().stream()
            .anyMatch(step ->
                step instanceof Step.Remove removal && removal.peer().store().value() == 1));
  }

  private void rest(int minutes) {
    for (int minute = 0; minute < minutes; minute++) {
      assertThat(round(Set.of(), List.of())).isEmpty();
    }
  }

  /** Returns the moves that may start after a further minute. */
  private List<Operator> minute() {
    return round(Set.of(), planned());
  }

  private List<Operator> planned() {
    return new BalanceRegions().plan(cluster.view(), CONFIG);
  }

  private List<Operator> round(Set<String> paused, List<Operator> planned) {
    cluster.advance(Duration.ofMinutes(1).toNanos());
    return hysteresis.onRound(cluster.view(), CONFIG, paused, planned);
  }
}

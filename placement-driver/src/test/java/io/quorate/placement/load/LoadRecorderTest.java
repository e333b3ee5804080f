package io.quorate.placement.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionHealth;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import io.quorate.proto.LoadColumn;
import io.quorate.proto.LoadMetric;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LoadRecorderTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final LoadLimits LIMITS = new LoadLimits(Duration.ofSeconds(1), 4, 3, 2, 8);

  private static RegionInfo region(long id, Bytes start, Bytes end, double reads) {
    return new RegionInfo(
        new RegionDescriptor(
            new RegionId(id), KeyRange.of(start, end), new RegionEpoch(1, 1), List.of()),
        Optional.empty(),
        1,
        0,
        0,
        RegionHealth.FINE,
        new RegionLoad(0, 0, 1, 0, reads));
  }

  /** Regions named by numbers, split at these keys, each with its load. */
  private static List<RegionInfo> regions(List<Bytes> splits, double... reads) {
    List<RegionInfo> regions = new ArrayList<>();
    for (int i = 0; i <= splits.size(); i++) {
      regions.add(region(
          i + 1,
          i == 0 ? Bytes.EMPTY : splits.get(i - 1),
          i == splits.size() ? Bytes.EMPTY : splits.get(i),
          reads[i]));
    }
    return regions;
  }

  private static ShowLoadResponse show(LoadRecorder recorder, long now, int rows) {
    return recorder
        .show(
            ShowLoadRequest.newBuilder()
                .setAgeMs(3_600_000)
                .setMaxRows(rows)
                .setMetric(LoadMetric.READ_KEYS)
                .build(),
            now)
        .build();
  }

  private static double sum(LoadColumn column) {
    return column.getLoadsList().stream().mapToDouble(Float::doubleValue).sum();
  }

  @Test
  void aRegionWithALongFirstKeySharesTheRowBeforeIt() {
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    List<Bytes> splits = List.of(Bytes.utf8("g".repeat(1_000)), Bytes.utf8("m"));
    recorder.add(0, SECOND, regions(splits, 10, 20, 40), 0);
    ShowLoadResponse shown = show(recorder, SECOND, 100);
    assertThat(shown.getRowsList()).extracting(row -> row.getRegions()).containsExactly(2, 1);
    assertThat(shown.getColumns(0).getLoadsList()).containsExactly(30f, 40f);
  }

  @Test
  void eachRegionIsARowWhileThereAreFew() {
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    recorder.add(0, SECOND, regions(List.of(Bytes.utf8("m")), 10, 30), 2.5);
    ShowLoadResponse shown = show(recorder, 3 * SECOND, 100);
    assertThat(shown.getRowsList()).extracting(row -> row.getRegionId()).containsExactly(1L, 2L);
    assertThat(shown.getColumnsCount()).isEqualTo(1);
    LoadColumn column = shown.getColumns(0);
    assertThat(column.getLoadsList()).containsExactly(10f, 30f);
    assertThat(column.getAgeMs()).isEqualTo(2_000);
    assertThat(column.getDurationMs()).isEqualTo(1_000);
    assertThat(column.getTotal().getReadKeys()).isEqualTo(40);
    assertThat(column.getTotal().getCommitMs()).isEqualTo(2.5);
  }

  @Test
  void splitDividesTheLoadOfTheTimeBefore() {
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    recorder.add(0, SECOND, regions(List.of(), 40), 0);
    recorder.add(SECOND, 2 * SECOND, regions(List.of(Bytes.utf8("m")), 5, 30), 0);
    ShowLoadResponse shown = show(recorder, 2 * SECOND, 100);
    assertThat(shown.getColumns(0).getLoadsList()).containsExactly(20f, 20f);
    assertThat(shown.getColumns(1).getLoadsList()).containsExactly(5f, 30f);
    assertThat(shown.getRows(1).getRegionId()).isEqualTo(2);
  }

  @Test
  void zoomShowsOnlyTheRequestedKeysAndTimes() {
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    for (int i = 0; i < 3; i++) {
      recorder.add(
          i * SECOND,
          (i + 1) * SECOND,
          regions(List.of(Bytes.utf8("g"), Bytes.utf8("p")), 1, 2, 3),
          0);
    }
    ShowLoadResponse shown = recorder
        .show(
            ShowLoadRequest.newBuilder()
                .setAgeMs(1_900)
                .setUntilAgeMs(1_100)
                .setMaxRows(10)
                .setRange(Wire.range(KeyRange.of(Bytes.utf8("g"), Bytes.utf8("p"))))
                .build(),
            3 * SECOND)
        .build();
    assertThat(shown.getColumnsCount()).isEqualTo(1);
    assertThat(shown.getColumns(0).getLoadsList()).containsExactly(2f);
    assertThat(shown.getEnd().toStringUtf8()).isEqualTo("p");
  }

  /** A single hot region among thousands keeps a row of its own. */
  @Test
  void hotRegionStaysVisible() {
    List<Bytes> splits = new ArrayList<>();
    for (int i = 1; i < 10_000; i++) {
      splits.add(Bytes.utf8(String.format(Locale.ROOT, "%05d", i)));
    }
    double[] reads = new double[10_000];
    reads[7_654] = 5_000;
    LoadRecorder recorder = new LoadRecorder(LoadLimits.defaults());
    recorder.add(0, SECOND, regions(splits, reads), 0);
    ShowLoadResponse shown = show(recorder, SECOND, 256);
    assertThat(shown.getRowsCount()).isBetween(64, 256);
    int hot = shown.getColumns(0).getLoadsList().indexOf(5_000f);
    assertThat(shown.getRows(hot).getRegionId()).isEqualTo(7_655);
  }

  /**
   * Memory and responses stay bounded, time has no holes, and no load is lost, however regions
   * split and merge.
   */
  @Test
  void historyIsBoundedAndKeepsItsSums() {
    Random random = new Random(3);
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    int slices = 40;
    double[] totals = new double[slices];
    for (int slice = 0; slice < slices; slice++) {
      TreeSet<Bytes> splits = new TreeSet<>();
      for (int i = random.nextInt(30); i > 0; i--) {
        splits.add(Bytes.utf8(Integer.toString(100 + random.nextInt(900))));
      }
      double[] reads = new double[splits.size() + 1];
      for (int i = 0; i < reads.length; i++) {
        reads[i] = random.nextInt(4) == 0 ? random.nextInt(1_000) : 0;
        totals[slice] += reads[i];
      }
      recorder.add(slice * SECOND, (slice + 1) * SECOND, regions(List.copyOf(splits), reads), 0);
    }
    ShowLoadResponse shown = show(recorder, slices * SECOND, 5);
    assertThat(shown.getRowsCount()).isBetween(1, 5);
    assertThat(shown.getColumnsCount())
        .isLessThanOrEqualTo(LIMITS.recent() + LIMITS.merged() + LIMITS.older());
    int end = slices;
    for (int i = shown.getColumnsCount() - 1; i >= 0; i--) {
      LoadColumn column = shown.getColumns(i);
      int length = (int) column.getDurationMs() / 1_000;
      assertThat(column.getAgeMs()).isEqualTo((slices - end) * 1_000L);
      double mean = 0;
      for (int slice = end - length; slice < end; slice++) {
        mean += totals[slice] / length;
      }
      assertThat(sum(column)).isCloseTo(mean, within(mean * 1e-3 + 1e-3));
      end -= length;
    }
  }

  @Test
  void storesKeepTheirLastDataAndTheirMeanLoadWhenSlicesAreMerged() {
    LoadRecorder recorder = new LoadRecorder(LIMITS);
    List<Peer> peers = List.of(Peer.voter(1, 11), Peer.voter(2, 12));
    for (int i = 0; i < 7; i++) {
      RegionInfo region = new RegionInfo(
          new RegionDescriptor(new RegionId(1), KeyRange.ALL, new RegionEpoch(1, 1), peers),
          Optional.of(peers.get(0)),
          1,
          1_000L * (i + 1),
          0,
          RegionHealth.FINE,
          new RegionLoad(0, 0, 1, 30.0 * i, 9));
      recorder.add(i * SECOND, (i + 1) * SECOND, List.of(region), 0, List.of(3L, 2L, 1L));
    }
    ShowLoadRequest request =
        ShowLoadRequest.newBuilder().setAgeMs(60_000).setStores(true).build();
    assertThat(recorder.show(request, 7 * SECOND).getColumns(0).getStoresList())
        .map(store -> store.getStoreId() + ": " + store.getDataBytes() + " "
            + Math.round(store.getReadKeys()) + " " + Math.round(store.getWrittenKeys()))
        .containsExactly("1: 3000 9 30", "2: 3000 0 0", "3: 0 0 0");
    assertThat(show(recorder, 7 * SECOND, 0).getColumns(0).getStoresList()).isEmpty();
  }
}

package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.testing.Seeds;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class BusyRegionsTest {
  private static final int LIMIT = 100;

  private final BusyRegions busy = new BusyRegions(new SplitLimits(100_000, 1_000, LIMIT, 10_000));
  private final LoadSample sample = new LoadSample(1);
  private RegionDescriptor region = region(KeyRange.ALL);
  private int sent;
  private long cpuNanos;

  private static RegionDescriptor region(KeyRange range) {
    return new RegionDescriptor(
        new RegionId(1), range, RegionEpoch.FIRST, List.of(Peer.voter(1, 2)));
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "k%06d", number));
  }

  private BusyRegions.Report run(int checks, int requests, int bytes, IntUnaryOperator keys) {
    for (int check = 0; check < checks; check++) {
      for (int i = 0; i < requests; i++) {
        KeyRange range = KeyRange.single(key(keys.applyAsInt(sent++)));
        int place = sample.offer(bytes);
        if (place >= 0) {
          sample.keep(place, range);
        }
      }
      busy.add(
          Set.of(region.id()), requests == 0 ? Map.of() : Map.of(region, sample.take(cpuNanos)), 1);
    }
    return busy.report(region);
  }

  private BusyRegions.Report run(int checks, int requests) {
    return run(checks, requests, 1, request -> request * 7 % 20);
  }

  @Test
  void onlyAKeyThatDividesLaterRequestsIsReported() {
    Bytes border = Borders.between(key(9), key(10));
    assertThat(run(5, 20).splitKey()).isEqualTo(Bytes.EMPTY);
    assertThat(run(1, 20).splitKey()).isEqualTo(border);
    assertThat(run(30, 0).splitKey()).as("while the disk stalls").isEqualTo(border);
    busy.add(Set.of(region.id()), Map.of(region, sample.take(0)), 1);
    assertThat(busy.report(region).splitKey()).as("only earlier requests end").isEqualTo(border);
    assertThat(run(30, 20, 1, request -> request).splitKey())
        .as("ascending")
        .isEqualTo(Bytes.EMPTY);
    assertThat(run(30, 20, 1, request -> 5).splitKey()).as("one key").isEqualTo(Bytes.EMPTY);
    assertThat(run(6, 20, 1, request -> 500 + request % 20).splitKey())
        .as("another load")
        .isEqualTo(Borders.between(key(509), key(510)));
  }

  @Seeds(20)
  void aLastingLoadIsDividedEvenly(long seed) {
    Random random = new Random(seed);
    assertThat(run(30, 50, 1, request -> random.nextInt(1_000)).splitKey())
        .isBetween(key(410), key(590));
  }

  @Test
  void aRegionIsAtItsLimitOnlyWhileTheLoadLasts() {
    assertThat(run(BusyRegions.CHECKS_AT_LIMIT - 1, LIMIT).atLimit()).isFalse();
    assertThat(run(1, LIMIT - 1).atLimit()).isFalse();
    assertThat(run(BusyRegions.CHECKS_AT_LIMIT - 1, LIMIT).atLimit()).isFalse();
    assertThat(run(1, LIMIT).atLimit()).isTrue();
    assertThat(run(1, 0).atLimit()).isFalse();
    assertThat(run(BusyRegions.CHECKS_AT_LIMIT, 10, 1_000, request -> 5).atLimit())
        .as("by its bytes")
        .isTrue();
  }

  @Test
  void aSplitOrAnotherLeaderStartsAgain() {
    assertThat(run(20, LIMIT).atLimit()).isTrue();
    region = region(KeyRange.of(Bytes.EMPTY, key(100)));
    assertThat(busy.report(region)).isEqualTo(BusyRegions.Report.NONE);
    assertThat(run(1, LIMIT)).isEqualTo(BusyRegions.Report.NONE);

    assertThat(run(20, LIMIT).atLimit()).isTrue();
    busy.add(Set.of(), Map.of(), 1);
    assertThat(busy.report(region)).isEqualTo(BusyRegions.Report.NONE);
  }

  @Test
  void aRegionThatSaturatesAThreadIsAtItsLimitWithFewRequests() {
    cpuNanos = 800_000_000;
    assertThat(run(BusyRegions.CHECKS_AT_LIMIT, 10).atLimit()).isFalse();
    cpuNanos = 950_000_000;
    assertThat(run(BusyRegions.CHECKS_AT_LIMIT, 10).atLimit()).isTrue();
  }
}

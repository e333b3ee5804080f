package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScanPacerTest {
  private static final long SECOND = 1_000_000_000;

  private final ScanPacer pacer = new ScanPacer(-10_000 * SECOND);

  @Test
  void longScansTakeAFifthOfTheTime() {
    int scans = 0;
    for (long now = 0; now < 950 * SECOND; now += SECOND) {
      if (pacer.permitsScan(now)) {
        pacer.onScanned(now, now + 20 * SECOND);
        scans++;
      }
    }
    assertThat(scans).isEqualTo(10);
  }

  @Test
  void aFewShortScansNeedNoPause() {
    for (long now = 0; now < 4 * SECOND; now += SECOND) {
      assertThat(pacer.permitsScan(now)).isTrue();
      pacer.onScanned(now, now + SECOND);
    }
  }
}

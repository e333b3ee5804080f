package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.raft.storage.DiskSpace;
import org.junit.jupiter.api.Test;

class DownloadSpaceTest {
  private static final long GIB = 1L << 30;

  private long free = 14 * GIB;
  private final DownloadSpace space = new DownloadSpace(() -> new DiskSpace(100 * GIB, free));

  @Test
  void aLargeDownloadEndsWhenAllTogetherWouldFillTheDisk() {
    space.add(5 * GIB, 5 * GIB);
    space.add(4 * GIB, 4 * GIB);
    assertThatIllegalStateException().isThrownBy(() -> space.add(GIB, 5 * GIB));

    space.release(5 * GIB);
    assertThatCode(() -> space.add(GIB, 6 * GIB)).doesNotThrowAnyException();
  }

  @Test
  void aSmallDownloadPassesOnAFullDisk() {
    free = 0;
    assertThatCode(() -> space.add(GIB, GIB)).doesNotThrowAnyException();
  }
}

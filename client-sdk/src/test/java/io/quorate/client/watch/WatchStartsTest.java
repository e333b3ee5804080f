package io.quorate.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchStartsTest {
  private static final int WINDOW = WatchStarts.WINDOW;

  private final WatchStarts<Integer> starts = new WatchStarts<>();
  private final List<Integer> begun = new ArrayList<>();

  private void add(int watches) {
    IntStream.range(0, watches).forEach(i -> starts.add(i, () -> begun.add(i)));
  }

  @Test
  void aResponseStartsTheNextWatchThatIsStillOpen() {
    add(WINDOW + 3);
    assertThat(starts.remove(WINDOW)).isFalse();
    assertThat(starts.remove(0)).isTrue();
    starts.startWaiting();
    assertThat(begun).hasSize(WINDOW + 1).endsWith(WINDOW + 1);
  }

  @Test
  void allWatchesStartWithoutResponsesAndAStandingQueueStartsWithTheNewest() {
    add(3 * WINDOW);
    starts.tick();
    assertThat(begun).hasSize(2 * WINDOW).isSorted();
    starts.tick();
    assertThat(begun).hasSize(3 * WINDOW).doesNotHaveDuplicates().endsWith(2 * WINDOW);
  }
}

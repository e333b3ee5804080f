package io.quorate.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchStartsTest {
  private static final int WINDOW = WatchStarts.WINDOW;

  private final WatchStarts<Integer> starts = new WatchStarts<>(Runnable::run);
  private final List<Integer> begun = new ArrayList<>();

  private void add(int watches) {
    IntStream.range(0, watches).forEach(i -> starts.add(i, () -> begun.add(i)));
  }

  @Test
  void aResponseStartsTheNextWatchThatIsStillOpen() {
    add(WINDOW + 3);
    assertThat(starts.withdraw(WINDOW)).isTrue();
    assertThat(starts.withdraw(0)).isFalse();
    starts.onStarted(0);

    assertThat(begun).hasSize(WINDOW + 1).endsWith(WINDOW + 1);
  }

  @Test
  void aFloodCostsTheLoopOneTask() {
    List<Runnable> tasks = new ArrayList<>();
    WatchStarts<Integer> flooded = new WatchStarts<>(tasks::add);
    IntStream.range(0, WINDOW).forEach(i -> flooded.add(i, () -> begun.add(i)));
    tasks.remove(0).run();
    flooded.add(WINDOW, () -> begun.add(WINDOW));
    flooded.withdraw(WINDOW);

    assertThat(tasks).isEmpty();
    assertThat(begun).hasSize(WINDOW);
  }

  @Test
  void noWatchWaitsOrBeginsAfterTheClose() {
    add(WINDOW + 1);

    assertThat(starts.close()).containsExactly(WINDOW);
    assertThat(starts.add(-1, () -> begun.add(-1))).isFalse();
    starts.tick();
    assertThat(begun).hasSize(WINDOW);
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

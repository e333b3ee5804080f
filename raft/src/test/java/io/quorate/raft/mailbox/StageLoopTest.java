package io.quorate.raft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.SeedBase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the loop's threads one by one, on a clock of its own. */
class StageLoopTest {
  private static final Duration MAX_WAIT = Duration.ofMillis(5);
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final Queue<Runnable> fallback = new ArrayDeque<>();
  private final List<String> seen = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final StageLoop<Part> loop =
      new StageLoop<>(new StageLoop.Limits(2, 4, MAX_WAIT), threads::add, this::write, nanos::get);
  private boolean diskFails;

  private static final class Part implements StageLoop.Write {
    final List<String> events;
    boolean written;

    Part(List<String> events) {
      this.events = events;
    }

    @Override
    public int bytes() {
      return events.size();
    }

    @Override
    public boolean isWritten() {
      return written;
    }
  }

  private void write(List<Part> round) {
    if (diskFails) {
      throw new IllegalStateException("expected by the test");
    }
    seen.add("write " + round.stream().flatMap(part -> part.events.stream()).toList());
    round.forEach(part -> part.written = true);
  }

  private BatchedStage<String, Part> stage(BatchedStage.Preparer<String, Part> preparer) {
    return new BatchedStage<>(
        1024,
        (event, sequence, last) -> seen.add(event),
        (failure, sequence, event) -> seen.add(failure.toString()),
        loop,
        preparer,
        fallback::add);
  }

  private static void runAll(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void groupsShareAWriteUpToTheLimitAndAreHandledAfterIt() {
    List.of("a", "b", "c", "d", "e").forEach(event -> stage(Part::new).put(event));
    assertThat(threads).hasSize(1);
    runAll(threads);
    assertThat(seen).containsExactly("write [a, b, c, d]", "a", "b", "c", "d", "write [e]", "e");
    assertThat(loop.rounds().batches()).isEqualTo(2);
    assertThat(loop.rounds().items()).isEqualTo(5);
  }

  @Test
  void laterEventsWaitForABatchInTheFallback() {
    BatchedStage<String, Part> group =
        stage(events -> events.contains("truncate") ? null : new Part(events));
    group.put("truncate");
    runAll(threads);
    group.put("append");
    runAll(threads);
    assertThat(seen).isEmpty();
    runAll(fallback);
    runAll(threads);
    assertThat(seen).containsExactly("truncate", "write [append]", "append");
  }

  @Test
  void failuresLeaveTheWorkToTheHandlers() {
    diskFails = true;
    stage(events -> {
          throw new IllegalStateException("expected by the test");
        })
        .put("not prepared");
    stage(Part::new).put("not written");
    runAll(threads);
    assertThat(seen).isEmpty();
    runAll(fallback);
    assertThat(seen).containsExactly("not prepared", "not written");
  }

  @Test
  void aSecondThreadServesTheGroupsBeforeAndAfterABlockedOne() {
    stage(Part::new).put("before");
    stage(events -> {
          for (int tick = 0; tick < 3; tick++) {
            loop.wake();
            seen.add(threads.size() + " joined");
            nanos.addAndGet(MAX_WAIT.toNanos());
          }
          runAll(threads);
          return new Part(events);
        })
        .put("slow");
    stage(Part::new).put("after");
    runAll(threads);
    assertThat(seen)
        .containsExactly(
            "0 joined",
            "1 joined",
            "1 joined",
            "write [before]",
            "before",
            "write [after]",
            "after",
            "write [slow]",
            "slow");
  }

  @Test
  void everyGroupHandlesItsEventsOnceAndInOrder() {
    for (long seed = SeedBase.plus(0); seed < SeedBase.plus(200); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<BatchedStage<String, Part>> groups = Stream.generate(
              () -> stage(events -> random.nextInt(4) == 0 ? null : new Part(events)))
          .limit(3)
          .toList();
      List<String> published = new ArrayList<>();
      seen.clear();
      for (int step = 0; step < 100; step++) {
        int group = random.nextInt(groups.size());
        published.add(group + ":" + step);
        groups.get(group).put(group + ":" + step);
        nanos.addAndGet(random.nextLong(MAX_WAIT.toNanos()));
        if (random.nextBoolean()) {
          runAll(random.nextBoolean() ? threads : fallback);
        }
      }
      while (!threads.isEmpty() || !fallback.isEmpty()) {
        runAll(threads);
        runAll(fallback);
      }
      seen.removeIf(event -> event.startsWith("write"));
      // A stable sort keeps the order within each group.
      Comparator<String> byGroup = Comparator.comparingInt(event -> event.charAt(0));
      seen.sort(byGroup);
      published.sort(byGroup);
      assertThat(seen).as("seed %d", seed).isEqualTo(published);
    }
  }
}

package io.quorate.client.txn;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the turns of updates with timers that the test fires. */
class UpdateQueueTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private final List<CompletableFuture<Void>> timers = new ArrayList<>();
  private final UpdateQueue queue =
      new UpdateQueue(Duration.ofSeconds(10), nanos -> timer(), Runnable::run);
  private final List<Integer> sent = new ArrayList<>();
  private final CompletableFuture<Void> first = new CompletableFuture<>();

  private CompletableFuture<Void> timer() {
    timers.add(new CompletableFuture<>());
    return timers.get(timers.size() - 1);
  }

  private UpdateQueue.Place holdKey() {
    UpdateQueue.Place place = queue.enter(KEY);
    Futures.ignore(place.send(options -> first));
    return place;
  }

  private CompletableFuture<Boolean> update(Bytes key, int number) {
    return queue.enter(key).send(options -> completedFuture(sent.add(number)));
  }

  private static void assertBusy(CompletableFuture<?> update) {
    assertThatThrownBy(() -> update.getNow(null))
        .cause()
        .isInstanceOfSatisfying(
            UnavailableException.class, e -> assertThat(e.isBusy()).isTrue());
  }

  @Test
  void aFullQueueRefusesAndThenDrainsInOrder() {
    holdKey();
    for (int i = 1; i < 65_536; i++) {
      Futures.ignore(update(KEY, i));
    }
    assertBusy(update(KEY, 0));
    assertThat(sent).isEmpty();
    first.completeExceptionally(new IllegalStateException());
    assertThat(sent).hasSize(65_535).isSorted();
    assertThat(update(KEY, 0)).isCompleted();
  }

  @Test
  void otherKeysDoNotWait() {
    holdKey();
    assertThat(update(KEY.next(), 1)).isCompleted();
  }

  @Test
  void anUpdateThatTimedOutIsNeverSent() {
    holdKey();
    CompletableFuture<Boolean> late = update(KEY, 1);
    CompletableFuture<Boolean> next = update(KEY, 2);
    timers.get(0).complete(null);
    assertBusy(late);
    assertThat(next).isNotDone();
    first.complete(null);
    assertThat(sent).containsExactly(2);
  }

  @Test
  void onlyASlowFunctionLosesItsPlace() {
    UpdateQueue.Place place = holdKey();
    CompletableFuture<Boolean> next = update(KEY, 1);
    place.compute(() -> true);
    timers.get(1).complete(null);
    assertThat(next).isNotDone();
    place.compute(() -> timers.get(2).complete(null));
    assertThat(next).isCompleted();
  }
}

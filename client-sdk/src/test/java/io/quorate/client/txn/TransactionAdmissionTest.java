package io.quorate.client.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.ConcurrencyLimit;
import io.quorate.admission.QueueLimit;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionAdmissionTest {
  private static final long SECOND = 1_000_000_000;

  private long now;
  private final Map<Long, CompletableFuture<Void>> lastTimers = new HashMap<>();
  private final TransactionAdmission admission = new TransactionAdmission(
      nanos -> {
        lastTimers.put(nanos, new CompletableFuture<>());
        return lastTimers.get(nanos);
      },
      () -> now);
  private final List<TransactionAdmission.Ticket> running = IntStream.range(
          0, TransactionAdmission.MAX_RUNNING)
      .mapToObj(i -> admission.enter(SECOND).getNow(null))
      .toList();

  private void fire(long nanos) {
    Objects.requireNonNull(lastTimers.get(nanos)).complete(null);
  }

  @Test
  void aFullQueueRefusesAndDrainsInOrder() {
    List<Integer> started = new ArrayList<>();
    IntStream.range(0, TransactionAdmission.MAX_WAITING).forEach(number -> {
      Futures.ignore(admission.enter(SECOND).thenAccept(ticket -> {
        started.add(number);
        ticket.release();
      }));
    });
    assertThat(admission.enter(SECOND)).isCompletedExceptionally();
    assertThat(started).isEmpty();
    running.get(0).release();
    assertThat(started).hasSize(TransactionAdmission.MAX_WAITING).isSorted();
  }

  @Test
  void aTransactionWithTooLittleTimeLeftNeverStarts() {
    CompletableFuture<TransactionAdmission.Ticket> late = admission.enter(10 * SECOND);
    fire(9 * SECOND);
    assertThat(late).isCompletedExceptionally();
    running.get(0).release();
    running.get(0).release();
    assertThat(admission.enter(SECOND)).isCompleted();
    assertThat(admission.enter(SECOND)).isNotDone();
  }

  @Test
  void theQueueIsShortAfterATransactionWasLate() {
    CompletableFuture<TransactionAdmission.Ticket> late = admission.enter(10 * SECOND);
    now += 9 * SECOND;
    fire(9 * SECOND);
    assertThat(late).isCompletedExceptionally();

    for (int i = 0; i < QueueLimit.MIN_LENGTH; i++) {
      assertThat(admission.enter(10 * SECOND)).isNotDone();
    }
    assertThat(admission.enter(10 * SECOND).handle((ticket, failure) -> Futures.cause(failure)))
        .isCompletedWithValueMatching(
            cause -> cause instanceof UnavailableException refused && refused.isBusy());
  }

  @Test
  void fewerRunAfterTheyNeededMuchOfTheirTimeout() {
    now += SECOND / 2;
    running.forEach(TransactionAdmission.Ticket::release);

    List<CompletableFuture<TransactionAdmission.Ticket>> next =
        running.stream().map(any -> admission.enter(SECOND)).toList();
    assertThat(next).filteredOn(CompletableFuture::isDone).hasSize(ConcurrencyLimit.MIN);

    next.get(0).join().release();
    assertThat(next).filteredOn(CompletableFuture::isDone).hasSize(ConcurrencyLimit.MIN + 2);
  }

  @Test
  void aSlowFunctionStopsCounting() {
    CompletableFuture<TransactionAdmission.Ticket> next = admission.enter(SECOND);
    running.get(0).onFunctionStarted();
    assertThat(next).isNotDone();
    fire(SECOND / 2);
    assertThat(next).isCompleted();
  }
}

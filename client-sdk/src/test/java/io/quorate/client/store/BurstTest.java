package io.quorate.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.ConcurrencyLimit;
import io.quorate.admission.QueueLimit;
import io.quorate.client.retry.Failure;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstTest {
  private static final int FULL = (int) RegionWindows.WINDOW_BYTES;
  private static final long SECOND = 1_000_000_000;

  private final ArrayDeque<StoreCall> sent = new ArrayDeque<>();
  private final RegionWindows windows = new RegionWindows(sent::add);

  /** Has 1 s for an attempt, and 10 s in all. */
  private static final class Call extends StoreCall {
    private final long region;
    private final boolean urgent;
    private String flow = "";
    private long deadline = 10 * SECOND;

    Call(long region, int size, boolean urgent) {
      this.region = region;
      this.urgent = urgent;
      bytes = size;
      setAttemptDeadlineNanos(SECOND);
    }

    @Override
    public long deadlineNanos() {
      return deadline;
    }

    @Override
    protected long regionId() {
      return region;
    }

    @Override
    protected boolean isUrgent() {
      return urgent;
    }

    @Override
    protected String flow() {
      return flow;
    }

    @Override
    protected Request.Builder request(long nowNanos) {
      return Request.newBuilder();
    }

    @Override
    protected int sizeBytes() {
      return bytes;
    }

    @Override
    protected void onResponse(Response response, Deliveries deliveries) {}

    @Override
    protected void failed(Failure failure, Deliveries deliveries) {}
  }

  private Call add(long region, int bytes, boolean urgent) {
    Call call = new Call(region, bytes, urgent);
    windows.add(call, 0);
    return call;
  }

  @Test
  void aFullRegionHoldsNeitherOtherRegionsNorUrgentRequests() {
    Call first = add(1, FULL, false);
    add(1, 1, false);
    Call other = add(2, 1, false);
    Call urgent = add(1, 1, true);
    assertThat(sent).containsExactly(first, other, urgent);
  }

  @Test
  void theFlowsOfAGatewayAlternateAndOnlyTheFloodIsRefused() {
    add(1, FULL, false);
    add(1, 1, false);
    windows.expire(10 * SECOND);
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < QueueLimit.MIN_LENGTH + 2; i++) {
      Call call = new Call(1, FULL, false);
      call.flow = i <= QueueLimit.MIN_LENGTH ? "flood" : "light";
      call.deadline = 20 * SECOND;
      calls.add(call);
      windows.add(call, 10 * SECOND);
    }
    Call light = calls.get(QueueLimit.MIN_LENGTH + 1);

    assertThat(windows.takeLate()).hasSize(2).endsWith(calls.get(QueueLimit.MIN_LENGTH));
    for (Call next : List.of(calls.get(0), light, calls.get(1), calls.get(2))) {
      windows.ended(sent.remove(), 10 * SECOND);
      assertThat(sent).containsExactly(next);
    }
  }

  @Test
  void theTimeOfAnAttemptStartsWhenItLeavesTheQueue() {
    add(1, FULL, false);
    Call held = add(1, 1, false);
    windows.ended(sent.remove(), 2 * SECOND);
    assertThat(sent).containsExactly(held);
    assertThat(held.attemptDeadlineNanos).isEqualTo(3 * SECOND);
  }

  @Test
  void aRequestThatCannotFinishIsNotSent() {
    add(1, FULL, false);
    Call held = add(1, 1, false);
    windows.ended(sent.remove(), 8 * SECOND);
    assertThat(sent).isEmpty();
    assertThat(windows.takeLate()).containsExactly(held);
    assertThat(windows.isOverloaded(new Call(1, 1, false), 8 * SECOND)).isTrue();
  }

  @Test
  void aRetryDoesNotWaitBehindTheBurstAgain() {
    Call redirected = add(1, FULL, false);
    add(1, FULL, false);
    add(1, FULL, false);
    windows.ended(sent.remove(), 0);

    windows.add(redirected, 0);
    windows.ended(sent.remove(), 0);

    assertThat(sent).containsExactly(redirected);
  }

  @Test
  void lastingOverloadRefusesNewRequestsButNoRetries() {
    Call retry = add(1, FULL, false);
    add(1, FULL, false);
    windows.ended(sent.remove(), 0);
    Call late = add(1, 1, false);
    windows.expire(10 * SECOND);
    for (int i = 0; i < QueueLimit.MIN_LENGTH; i++) {
      windows.add(new Call(1, 1, false), 10 * SECOND);
    }

    Call refused = new Call(1, 1, false);
    windows.add(refused, 10 * SECOND);
    windows.add(retry, 10 * SECOND);

    assertThat(List.of(refused, retry, new Call(1, 1, true), new Call(2, 1, false)))
        .filteredOn(call -> windows.isOverloaded(call, 10 * SECOND))
        .containsExactly(refused);
    assertThat(windows.takeLate()).containsExactly(late, refused);
    assertThat(windows.takeHeld()).hasSize(QueueLimit.MIN_LENGTH + 1).startsWith(retry);
  }

  @Test
  void theWindowOfABusyRegionShrinksAlthoughItRefusesAtOnce() {
    for (int i = 0; i < 3 * RegionWindows.WINDOW_REQUESTS; i++) {
      add(1, 1, false);
    }
    for (int i = 0; i < RegionWindows.WINDOW_REQUESTS; i++) {
      windows.refused(sent.element());
      windows.ended(sent.remove(), 0);
    }

    assertThat(sent).hasSize(ConcurrencyLimit.MIN + 1);
  }

  @Test
  void theWindowOfASlowRegionShrinks() {
    for (int i = 0; i < 3 * RegionWindows.WINDOW_REQUESTS; i++) {
      add(1, 1, false);
    }
    for (int i = 0; i < RegionWindows.WINDOW_REQUESTS; i++) {
      windows.ended(sent.remove(), SECOND / 2);
    }
    assertThat(sent).hasSize(ConcurrencyLimit.MIN);
  }

  @Test
  void regionsShareTheWindowOfTheirStoreAndEachKeepsAMinimum() {
    int requests = 3 * RegionWindows.WINDOW_REQUESTS;
    for (int i = 0; i < requests; i++) {
      add(i / RegionWindows.WINDOW_REQUESTS, 1, false);
    }
    assertThat(sent).hasSize(RegionWindows.STORE_REQUESTS + ConcurrencyLimit.MIN);

    for (int i = 0; i < requests; i++) {
      windows.ended(sent.remove(), 0);
    }
    assertThat(windows.takeHeld()).isEmpty();
  }

  @Test
  void aHeldRequestEndsAtItsDeadline() {
    add(1, FULL, false);
    Call held = add(1, 1, false);
    assertThat(windows.expire(9 * SECOND)).isEqualTo(SECOND);
    assertThat(windows.takeLate()).isEmpty();
    windows.expire(10 * SECOND);
    assertThat(windows.takeLate()).containsExactly(held);
  }

  @Test
  void theMemoryOfABurstIsLimited() {
    Arrivals arrivals = new Arrivals(1);
    Call huge = new Call(1, (int) Arrivals.MAX_BYTES, false);
    assertThat(arrivals.offer(huge)).isTrue();
    assertThat(arrivals.offer(new Call(1, 1, false))).isFalse();
    assertThat(arrivals.offer(new Call(1, 1, true))).isTrue();
    arrivals.ended(huge);
    assertThat(arrivals.offer(new Call(1, 1, false))).isTrue();
  }

  @Test
  void callersSeeWhenTheLoopIsBehind() {
    Arrivals arrivals = new Arrivals(1);
    for (int i = 0; i <= QueueLimit.MIN_LENGTH; i++) {
      assertThat(arrivals.isLoopBehind()).isFalse();
      arrivals.offer(new Call(1, 1, false));
    }
    assertThat(arrivals.isLoopBehind()).isTrue();

    arrivals.drain(sent::add);
    arrivals.offer(sent.getLast());
    assertThat(arrivals.isLoopBehind()).isFalse();
  }

  @Test
  void retriesAreFreeAtFirstAndThenPaidByTimeOrSuccesses() {
    RetryBudget budget = new RetryBudget();
    for (int i = 0; i <= 1_000; i++) {
      assertThat(budget.reserve(0, SECOND)).isZero();
    }
    assertThat(budget.reserve(0, /* deadline= */ 1)).isEqualTo(1_000_000);
    for (int i = 0; i < 10; i++) {
      budget.succeeded();
    }
    assertThat(budget.reserve(0, SECOND)).isZero();
  }
}

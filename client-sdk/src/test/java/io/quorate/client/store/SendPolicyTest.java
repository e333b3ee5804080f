package io.quorate.client.store;

import static io.quorate.client.store.SendLane.GET;
import static io.quorate.client.store.SendLane.OTHER;
import static io.quorate.client.store.SendLane.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SendPolicyTest {
  private static final StoreLimits LIMITS = StoreLimits.defaults();
  private static final long GET_DELAY = LIMITS.maxGetDelay().toNanos();
  private static final long PUT_DELAY = SendPolicy.SHORT_PUT_DELAY_NANOS;

  private final ClientLoad client = new ClientLoad();
  private final SendPolicy policy = busyStore(LIMITS);

  private final SendPolicy otherStore = busyStore(LIMITS);

  @BeforeEach
  void useAnotherStore() {
    for (SendLane kind : SendLane.values()) {
      otherStore.sent(kind);
    }
  }

  private SendPolicy busyStore(StoreLimits limits) {
    SendPolicy created = new SendPolicy(limits, client);
    created.storeIsBusy(true);
    return created;
  }

  private static void send(SendPolicy to, SendLane kind, int requests) {
    for (int i = 0; i < requests; i++) {
      to.sent(kind);
    }
  }

  private void queue(SendLane kind, int requests) {
    for (int i = 0; i < requests; i++) {
      policy.queued(kind, 1, 0);
    }
  }

  @Test
  void fewRequestsAreNotDelayed() {
    send(policy, GET, SendPolicy.MANY - 2);
    queue(GET, 1);
    assertThat(policy.delayNanos(0)).isZero();
    queue(GET, 1);
    assertThat(policy.delayNanos(0)).isEqualTo(GET_DELAY);
  }

  @Test
  void onlyABusyStoreDelaysRequests() {
    send(policy, PUT, 20);
    queue(PUT, 1);
    assertThat(policy.delayNanos(0)).isEqualTo(PUT_DELAY);
    policy.storeIsBusy(false);
    assertThat(policy.delayNanos(0)).isZero();
  }

  @Test
  void aClientOfOneStoreDelaysNothing() {
    send(policy, PUT, 20);
    queue(PUT, 1);
    otherStore.ended(PUT);
    assertThat(policy.delayNanos(0)).isZero();
  }

  @Test
  void theLimitOfADelayCountsFromItsFirstRequest() {
    send(policy, PUT, 20);
    queue(PUT, 1);
    policy.queued(PUT, 1, PUT_DELAY - 5);
    assertThat(policy.delayNanos(PUT_DELAY - 5)).isEqualTo(5);
    assertThat(policy.delayNanos(PUT_DELAY + 5)).isZero();
  }

  private static void respond(SendPolicy to, int puts, long millis) {
    for (int i = 0; i < puts; i++) {
      to.responded(PUT, Duration.ofMillis(millis).toNanos());
    }
  }

  @Test
  void putsWaitLongerOnlyWhileAllResponsesAreSlow() {
    send(policy, PUT, 20);
    queue(PUT, 1);
    respond(policy, 1, 2_000);
    assertThat(policy.delayNanos(0)).as("one slow response").isEqualTo(PUT_DELAY);
    respond(policy, 300, 400);
    assertThat(Duration.ofNanos(policy.delayNanos(0)))
        .isBetween(Duration.ofMillis(49), Duration.ofMillis(50));
    respond(policy, 300, 5_000);
    assertThat(policy.delayNanos(0)).isEqualTo(LIMITS.maxPutDelay().toNanos());
    respond(policy, 1, 20);
    assertThat(policy.delayNanos(0)).as("one fast response").isEqualTo(PUT_DELAY);
  }

  @Test
  void aLimitOfZeroDisablesDelays() {
    SendPolicy prompt = busyStore(LIMITS.withDelays(Duration.ZERO, Duration.ZERO));
    send(prompt, PUT, 20);
    respond(prompt, 300, 400);
    prompt.queued(PUT, 1, 0);
    assertThat(prompt.delayNanos(0)).isZero();
  }

  @Test
  void aMessageCarriesAsManyRequestsAsTheClientHasInFlight() {
    send(policy, GET, 20);
    send(otherStore, GET, 9);
    queue(GET, 29);
    assertThat(policy.delayNanos(0)).isPositive();
    queue(GET, 1);
    assertThat(policy.delayNanos(0)).isZero();
  }

  @Test
  void aSlowRequestDelaysFewOthers() {
    send(otherStore, PUT, 100);
    send(policy, PUT, 2);
    queue(PUT, SendPolicy.DELAYED_PER_REQUEST);
    assertThat(policy.delayNanos(0)).isPositive();
    policy.ended(PUT);
    assertThat(policy.delayNanos(0)).isZero();
  }

  @Test
  void aRequestWaitsOnlyForItsOwnKind() {
    send(policy, PUT, 20);
    send(policy, OTHER, 20);
    queue(PUT, 1);
    for (SendLane kind : List.of(GET, OTHER)) {
      queue(kind, 1);
      assertThat(policy.delayNanos(0)).isZero();
      policy.dequeued(kind, 1);
    }
    send(policy, GET, 20);
    queue(GET, 1);
    assertThat(policy.delayNanos(0)).isEqualTo(GET_DELAY);
  }

  @Test
  void aFullMessageIsSent() {
    send(policy, PUT, 2 * LIMITS.maxBatchRequests());
    policy.queued(PUT, LIMITS.maxBatchBytes(), 0);
    assertThat(policy.delayNanos(0)).isZero();
    policy.dequeued(PUT, LIMITS.maxBatchBytes());
    queue(PUT, LIMITS.maxBatchRequests() - 1);
    assertThat(policy.delayNanos(0)).isPositive();
    queue(PUT, 1);
    assertThat(policy.delayNanos(0)).isZero();
  }

  @Test
  void messagesStayLargeAlthoughResponsesLeadToSeveralStores() {
    assertThat(getsPerMessage(/* busy= */ false)).isLessThan(5);
    assertThat(getsPerMessage(/* busy= */ true)).isGreaterThan(12);
  }

  /** The connection to one store. */
  private static final class Link {
    final SendPolicy policy;
    final Deque<Integer> messages = new ArrayDeque<>();
    int waiting;

    Link(ClientLoad client) {
      policy = new SendPolicy(LIMITS, client);
    }

    void queue() {
      waiting++;
      policy.queued(GET, 1, 0);
    }

    /** Returns whether a message was sent. */
    boolean flush() {
      if (waiting == 0 || policy.delayNanos(0) > 0) {
        return false;
      }
      messages.add(waiting);
      for (; waiting > 0; waiting--) {
        policy.dequeued(GET, 1);
        policy.sent(GET);
      }
      return true;
    }
  }

  /**
   * Returns the mean size of messages for 64 callers that send their next get to any of three
   * stores. Each store responds to its oldest message in turn.
   */
  private static double getsPerMessage(boolean busy) {
    Random random = new Random(5);
    ClientLoad load = new ClientLoad();
    List<Link> links = Stream.generate(() -> new Link(load)).limit(3).toList();
    for (int i = 0; i < 64; i++) {
      Link link = links.get(random.nextInt(links.size()));
      link.queue();
      link.flush();
    }
    links.forEach(link -> link.policy.storeIsBusy(busy));
    long gets = 0;
    long messages = 0;
    for (int round = 0; round < 3_000; round++) {
      Link link = links.get(round % links.size());
      int responseCount = link.messages.isEmpty() ? 0 : link.messages.remove();
      for (int i = 0; i < responseCount; i++) {
        link.policy.ended(GET);
        links.get(random.nextInt(links.size())).queue();
      }
      gets += responseCount;
      for (Link each : links) {
        messages += each.flush() ? 1 : 0;
      }
    }
    return (double) gets / messages;
  }
}

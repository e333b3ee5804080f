package io.quorate.client.store;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides whether gets and puts for a busy store wait for others, so that they share a message
 * (decision 35). The time is an argument. Confined to the connection's loop.
 *
 * <p>Clients that send the next request after each response preserve the sizes of messages. Where
 * the responses of one message lead to requests for several stores, messages become ever smaller.
 * So a message must carry as many requests as the client has in flight to all stores, or wait for
 * the responses of its own store. A client of one store delays nothing: its messages stay large,
 * and it would be idle while the store works.
 *
 * <p>The more stores share a client's puts, the fewer arrive for one of them in a fixed time. So
 * puts may wait longer for a store that responds slowly anyway.
 */
final class SendPolicy {
  /** With fewer requests of a kind, waiting or in flight, none is delayed. */
  static final int MANY = 8;

  /**
   * One request in flight delays fewer than this many others: it may wait for a lock or an
   * election.
   */
  static final int DELAYED_PER_REQUEST = 8;

  /** Time for which a put may wait although the store responds fast. */
  static final long SHORT_PUT_DELAY_NANOS = Duration.ofMillis(10).toNanos();

  /** Beyond that, a put waits for at most this part of the store's response time. */
  private static final int RESPONSE_TIME_PER_DELAY = 8;

  /** Number of slow responses over which the response time rises. A fast one lowers it at once. */
  private static final int RESPONSES_TO_RISE = 32;

  /** The requests of one kind. */
  private static final class Lane {
    final AtomicInteger inFlightOfClient;
    long maxDelayNanos;
    int waiting;
    int inFlight;
    long waitingSinceNanos;

    Lane(AtomicInteger inFlightOfClient, long maxDelayNanos) {
      this.inFlightOfClient = inFlightOfClient;
      this.maxDelayNanos = maxDelayNanos;
    }

    void addInFlight(int requests) {
      inFlight += requests;
      inFlightOfClient.addAndGet(requests);
    }

    /**
     * Returns how long the waiting requests may still wait; {@link Long#MAX_VALUE} if there are
     * none.
     */
    long delayNanos(long nowNanos) {
      if (waiting == 0) {
        return Long.MAX_VALUE;
      }
      int ofClient = inFlightOfClient.get();
      boolean waitsForMore = ofClient > inFlight
          && waiting + inFlight >= MANY
          && waiting < DELAYED_PER_REQUEST * inFlight
          && waiting < ofClient;
      return waitsForMore ? Math.max(0, maxDelayNanos - (nowNanos - waitingSinceNanos)) : 0;
    }
  }

  private final StoreLimits limits;
  private final Lane gets;
  private final Lane puts;
  private final Lane others;
  private long waitingBytes;
  private int waiting;
  private boolean busy;
  private long putResponseNanos;

  SendPolicy(StoreLimits limits, ClientLoad client) {
    this.limits = limits;
    this.gets = new Lane(client.inFlight(SendLane.GET), limits.maxGetDelay().toNanos());
    this.puts = new Lane(client.inFlight(SendLane.PUT), putDelayNanos());
    this.others = new Lane(client.inFlight(SendLane.OTHER), 0);
  }

  private Lane lane(SendLane kind) {
    return switch (kind) {
      case GET -> gets;
      case PUT -> puts;
      case OTHER -> others;
    };
  }

  /** Records whether the store is short of processor time, as its last message reported. */
  void storeIsBusy(boolean reported) {
    busy = reported;
  }

  /** Called with the time from the start of a request's wait to its response. */
  void responded(SendLane kind, long nanos) {
    if (kind == SendLane.PUT) {
      putResponseNanos =
          Math.min(nanos, putResponseNanos + (nanos - putResponseNanos) / RESPONSES_TO_RISE);
      puts.maxDelayNanos = putDelayNanos();
    }
  }

  private long putDelayNanos() {
    return Math.min(
        limits.maxPutDelay().toNanos(),
        Math.max(SHORT_PUT_DELAY_NANOS, putResponseNanos / RESPONSE_TIME_PER_DELAY));
  }

  /** Called when a request begins to wait. */
  void queued(SendLane kind, int bytes, long nowNanos) {
    Lane lane = lane(kind);
    if (lane.waiting++ == 0) {
      lane.waitingSinceNanos = nowNanos;
    }
    waiting++;
    waitingBytes += bytes;
  }

  /** Called when a request no longer waits, because it is sent or has failed. */
  void dequeued(SendLane kind, int bytes) {
    lane(kind).waiting--;
    waiting--;
    waitingBytes -= bytes;
  }

  /** Called when a request is sent. */
  void sent(SendLane kind) {
    lane(kind).addInFlight(1);
  }

  /** Called when a sent request has received its response or has failed. */
  void ended(SendLane kind) {
    lane(kind).addInFlight(-1);
  }

  /**
   * Returns for how long the waiting requests are delayed at most; 0 to send them now. If one of
   * them is sent, the others share its message.
   */
  long delayNanos(long nowNanos) {
    if (!busy
        || waiting == 0
        || waiting >= limits.maxBatchRequests()
        || waitingBytes >= limits.maxBatchBytes()) {
      return 0;
    }
    return Math.min(
        others.delayNanos(nowNanos),
        Math.min(gets.delayNanos(nowNanos), puts.delayNanos(nowNanos)));
  }
}

package io.quorate.region.serve.lease;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.StoreId;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import io.quorate.region.serve.lease.LeaseTimesMessage.Source;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the remaining times of leases from their former leader to the next one, on this store or
 * another. The next leader requests them: only its existence proves that the former one renews
 * nothing more. If a message is lost, the leases keep their full time. Thread-safe. Times are
 * monotonic nanoseconds.
 */
public final class LeaseTimesExchange {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseTimesExchange.class);

  /** Lifetime of an offer or a request. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Keeps a message at about 1 MB. The leases that end first are in it. */
  private static final int MAX_LEASES = 50_000;

  private record Offer(List<Remaining> times, long since) {}

  private record Request(
      List<StoreId> stores, Consumer<List<Remaining>> receiver, long since, long sentAt) {}

  private final Map<Source, Offer> offers = new ConcurrentHashMap<>();
  private final Map<Source, Request> requests = new ConcurrentHashMap<>();
  private volatile BiConsumer<StoreId, byte[]> sender = (store, message) -> {};

  /** Starts to send messages. All stores must understand them. */
  public void connect(BiConsumer<StoreId, byte[]> toStore) {
    sender = toStore;
  }

  void offer(Source source, List<Remaining> times, long now) {
    if (!times.isEmpty()) {
      offers.put(
          source,
          new Offer(
              times.size() <= MAX_LEASES
                  ? times
                  : times.stream()
                      .sorted(Comparator.comparingLong(Remaining::millis))
                      .limit(MAX_LEASES)
                      .toList(),
              now));
    }
  }

  /** Removes an offer of this store and returns its times; empty if there is none. */
  List<Remaining> withdraw(Source source) {
    Offer offer = offers.remove(source);
    return offer == null ? List.of() : offer.times();
  }

  /**
   * Requests times from this store and the others.
   *
   * @param receiver called at most once, on any thread
   */
  void request(Source source, List<StoreId> others, Consumer<List<Remaining>> receiver, long now) {
    requests.put(source, new Request(others, receiver, now, now));
    send(source, others);
  }

  private void send(Source source, List<StoreId> others) {
    List<Remaining> own = withdraw(source);
    if (own.isEmpty()) {
      others.forEach(
          store -> sender.accept(store, new LeaseTimesMessage(source, List.of()).encode()));
    } else {
      deliver(source, own);
    }
  }

  private void deliver(Source source, List<Remaining> times) {
    Request request = requests.remove(source);
    if (request != null) {
      request.receiver().accept(times);
    }
  }

  /** Drops what is too old, and repeats requests: they may have arrived before the offer. */
  public void tick(long now) {
    offers.values().removeIf(offer -> now - offer.since() > KEPT_NANOS);
    requests.values().removeIf(request -> now - request.since() > KEPT_NANOS);
    requests.forEach((source, request) -> {
      if (now - request.sentAt() >= RETRY_NANOS
          && requests.replace(
              source,
              request,
              new Request(request.stores(), request.receiver(), request.since(), now))) {
        send(source, request.stores());
      }
    });
  }

  /** Handles a message from another store. Returns whether it was about the times of leases. */
  public boolean onStoreMessage(long from, byte[] bytes) {
    if (!LeaseTimesMessage.isOne(bytes)) {
      return false;
    }
    try {
      LeaseTimesMessage message = LeaseTimesMessage.decode(bytes);
      if (message.times().isEmpty()) {
        respond(new StoreId(from), message.source());
      } else {
        deliver(message.source(), message.times());
      }
    } catch (CorruptDataException e) {
      LOG.warn("lease times cannot be decoded: from_store={} cause={}", from, e.getMessage());
    }
    return true;
  }

  private void respond(StoreId to, Source source) {
    List<Remaining> times = withdraw(source);
    if (!times.isEmpty()) {
      sender.accept(to, new LeaseTimesMessage(source, times).encode());
    }
  }
}

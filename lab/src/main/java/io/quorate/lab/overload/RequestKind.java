package io.quorate.lab.overload;

import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.UnavailableException;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The requests of a flood. The cluster must be split between {@code a} and {@code z}. */
enum RequestKind {
  GET,
  RANGE,
  PUT,
  COUNTER,
  TXN,
  TXN_TWO_REGIONS,
  WATCH,
  LEASE_GRANT,
  LARGE_PUT;

  /** Number of keys that are read. */
  static final int KEYS = 2_000;

  static final Bytes VALUE = Bytes.wrap(new byte[256]);
  private static final Bytes LARGE_VALUE = Bytes.wrap(new byte[64 << 10]);
  private static final int RANGE_KEYS = 20;

  /** Leases end after the measurement, so that their expiry is no part of it. */
  private static final long LEASE_SECONDS = 3_600;

  static Bytes readKey(long number) {
    return Bytes.utf8("a/read/" + (KEYS + number % KEYS));
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Sends a request. Transactions with different numbers have no common key. */
  CompletableFuture<?> send(QuorateClient client, long number) {
    return switch (this) {
      case GET -> client.get(readKey(number));
      case RANGE -> {
        long first = number % (KEYS - RANGE_KEYS);
        yield client.range(KeyRange.of(readKey(first), readKey(first + RANGE_KEYS)));
      }
      case PUT -> client.put(Bytes.utf8("a/put/" + number), VALUE);
      case COUNTER -> client.add(Bytes.utf8("a/counter"), 1);
      case TXN -> txn(client, "a/one/" + number, "a/two/" + number);
      case TXN_TWO_REGIONS -> txn(client, "a/left/" + number, "z/right/" + number);
      case WATCH -> watch(client, number);
      case LEASE_GRANT -> client.leases().grant(LEASE_SECONDS);
      case LARGE_PUT -> client.put(Bytes.utf8("a/large/" + number % KEYS), LARGE_VALUE);
    };
  }

  private static CompletableFuture<?> txn(QuorateClient client, String one, String other) {
    return client
        .txn()
        .then(TxnOp.put(Bytes.utf8(one), VALUE), TxnOp.put(Bytes.utf8(other), VALUE))
        .commit();
  }

  private static CompletableFuture<?> watch(QuorateClient client, long number) {
    // Only an update shows that a store has created the watch.
    CompletableFuture<WatchUpdate> created = new CompletableFuture<>();
    Watch watch = client.watch(Bytes.utf8("a/watch/" + number), created::complete);
    Futures.ignore(watch.started().thenAccept(first -> watch.requestProgress()));
    return created
        .completeOnTimeout(null, client.config().requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .thenAccept(update -> {
          watch.close();
          if (update == null) {
            throw Futures.wrapped(new UnavailableException("the watch was not created in time"));
          }
        });
  }
}

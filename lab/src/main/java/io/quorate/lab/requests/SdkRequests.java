package io.quorate.lab.requests;

import io.quorate.bench.generator.LoadGenerator.Request;
import io.quorate.bench.ycsb.AsyncStore;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Requests by the Java SDK. */
record SdkRequests(QuorateClient client, RandomKeys keys) implements Requests {
  // In the first region, and in the last one.
  private static final Bytes LOG = Bytes.utf8("log/");
  private static final Bytes COUNTER = Bytes.utf8("volume");

  @Override
  public Optional<Request> of(RequestKind kind) {
    return switch (kind) {
      case PUT, GET, CONDITIONAL_PUT ->
        Requests.basic(new AsyncStore.Sdk(client), keys).of(kind);
      case RANGE ->
        Optional.of(random -> client.range(
            KeyRange.of(keys.key(random), Bytes.EMPTY),
            RangeOptions.DEFAULT.withLimit(RandomKeys.RANGE_KEYS)));
      case TWO_PUTS -> Optional.of(random -> txn(2, random, key -> put(key, random)));
      case TEN_PUTS -> Optional.of(random -> txn(10, random, key -> put(key, random)));
      case TEN_GETS -> Optional.of(random -> txn(10, random, TxnOp::get));
      case PUT_AND_DELETE -> Optional.of(this::putAndDelete);
      case LEASE -> Optional.of(this::leased);
      case COUNTER, LOG, COUNTER_AND_LOG -> Optional.of(random -> record(kind, random));
    };
  }

  private TxnOp put(Bytes key, SplittableRandom random) {
    return TxnOp.put(key, keys.value(random));
  }

  private CompletableFuture<?> txn(
      int count, SplittableRandom random, Function<Bytes, TxnOp> operation) {
    return client
        .txn()
        .then(keys.distinct(count, random).stream().map(operation).toArray(TxnOp[]::new))
        .commit();
  }

  private CompletableFuture<?> putAndDelete(SplittableRandom random) {
    Bytes key = keys.newKey(random);
    return client.put(key, keys.value(random)).thenCompose(_ -> client.delete(key));
  }

  private CompletableFuture<?> leased(SplittableRandom random) {
    Bytes key = keys.newKey(random);
    Bytes value = keys.value(random);
    return client
        .leases()
        .grant(RandomKeys.LEASE_SECONDS)
        .thenCompose(lease -> client
            .put(key, value, PutOptions.DEFAULT.withLease(lease.id()))
            .thenCompose(_ -> client.leases().revoke(lease.id())));
  }

  /** Reads and writes a record, and adds to a counter, appends to a log, or does both. */
  private CompletableFuture<?> record(RequestKind kind, SplittableRandom random) {
    Bytes key = keys.key(random);
    Bytes value = keys.value(random);
    return client.transact(tx -> tx.get(key).thenAccept(_ -> {
      tx.put(key, value);
      if (kind != RequestKind.LOG) {
        tx.add(COUNTER, value.length());
      }
      if (kind != RequestKind.COUNTER) {
        tx.append(LOG, key);
      }
    }));
  }
}

package io.quorate.lab.load;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.load.LoadCommand;
import io.quorate.bench.setup.Measurement;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.Transaction;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import site.ycsb.generator.ZipfianGenerator;

/**
 * {@code quorate bench txn}: compares transactions in one region and over two regions, with and
 * without contention, with single puts.
 */
@Command(
    name = "txn",
    description = {
      "Closed-loop transactions through the Java SDK, compared with single puts.",
      "put: one key. bare: one key without an idempotency key, so the client cannot retry it. near: two adjacent keys in one region. far: two random keys, mostly in two regions.",
      "hot-near: a new key and, beside it, a key that all clients write. hot-far: the same, with the common key at the other end of the keys.",
      "add: adds 1 to a random counter. append: puts a sequential key under one prefix.",
      "transfer: reads and writes two random counters. Every attempt after the first counts as an abort."
    },
    mixinStandardHelpOptions = true)
public final class TxnLoadCommand implements Callable<Integer> {
  /** Kind of the requests. */
  enum Kind {
    PUT,
    BARE,
    NEAR,
    FAR,
    HOT_NEAR,
    HOT_FAR,
    TRANSFER,
    ADD,
    APPEND
  }

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Mixin
  private Measurement measurement = new Measurement();

  @Option(
      names = "--op",
      split = ",",
      defaultValue = "put,near,far,transfer",
      description =
          "One or more of put, bare, near, far, hot-near, hot-far, transfer, add, append (default ${DEFAULT-VALUE}).")
  List<String> operations = List.of();

  @Option(
      names = "--clients",
      split = ",",
      defaultValue = "1,64",
      description = "Numbers of closed-loop clients, one run for each (default ${DEFAULT-VALUE}).")
  List<Integer> clients = List.of();

  @Option(
      names = "--keys",
      defaultValue = "100000",
      description = "Number of keys. Few keys cause contention (default ${DEFAULT-VALUE}).")
  int keys;

  @Option(names = "--zipf", description = "Use YCSB's Zipfian key distribution with constant 0.99.")
  boolean zipf;

  @Option(
      names = "--sdks",
      defaultValue = "1",
      description =
          "Number of SDK clients shared by the closed-loop clients, each with its own connections (default ${DEFAULT-VALUE}).")
  int sdks;

  private Supplier<Long> skewed = () -> 0L;

  @Override
  public Integer call() throws Exception {
    skewed = new ZipfianGenerator(0, Math.max(1, keys - 1))::nextValue;
    boolean failed = false;
    List<QuorateClient> open = new ArrayList<>();
    List<QuorateClient> bare = new ArrayList<>();
    try {
      for (int i = 0; i < Math.max(1, sdks); i++) {
        open.add(target.open());
        bare.add(target.open(config -> config.withRetriedWrites(false)));
      }
      for (String operation : operations) {
        Kind kind = Kind.valueOf(operation.toUpperCase(Locale.ROOT).replace('-', '_'));
        for (int count : clients) {
          TxnTally tally = new TxnTally();
          LoadResult result = new LoadGenerator(count)
              .startClients(random -> request(
                      of(kind == Kind.BARE ? bare : open, random), kind, tally)
                  .send(random))
              .measureAndStop(
                  "quorate",
                  operation,
                  measurement.warmUp(),
                  measurement.time(),
                  measurement.pids());
          System.out.println(measurement.json() ? result.toJson() : result);
          if (kind == Kind.TRANSFER) {
            System.out.println("           " + tally);
          }
          failed |= result.errors() > 0;
        }
      }
    } finally {
      open.forEach(QuorateClient::close);
      bare.forEach(QuorateClient::close);
    }
    return failed ? 1 : 0;
  }

  private static QuorateClient of(List<QuorateClient> open, SplittableRandom client) {
    return open.get(System.identityHashCode(client) % open.size());
  }

  private LoadGenerator.Request request(QuorateClient client, Kind kind, TxnTally tally) {
    Bytes value = Bytes.utf8("0");
    return switch (kind) {
      case PUT, BARE -> random -> client.put(key(random), value);
      case ADD -> random -> client.add(key(random), 1);
      case APPEND -> random -> client.append(Bytes.utf8("log/"), value);
      case NEAR ->
        random -> {
          Bytes key = key(random);
          return client
              .txn()
              .then(TxnOp.put(key, value), TxnOp.put(key.next(), value))
              .commit();
        };
      case FAR ->
        random -> {
          Bytes first = key(random);
          Bytes second = other(first, random);
          return client
              .txn()
              .then(TxnOp.put(first, value), TxnOp.put(second, value))
              .commit();
        };
      case HOT_NEAR, HOT_FAR ->
        random -> client
            .txn()
            .then(
                TxnOp.put(Bytes.utf8("item/" + random.nextLong(Long.MAX_VALUE)), value),
                TxnOp.put(Bytes.utf8(kind == Kind.HOT_NEAR ? "item/last" : "zone/last"), value))
            .commit();
      case TRANSFER ->
        random -> {
          Bytes from = key(random);
          Bytes to = other(from, random);
          return client
              .transact(tx -> transfer(tx, from, to))
              .thenAccept(committed -> tally.done(random, committed.attempts()));
        };
    };
  }

  private static CompletableFuture<Boolean> transfer(Transaction tx, Bytes from, Bytes to) {
    return tx.get(from).thenCombine(tx.get(to), (source, target) -> {
      tx.put(from, Bytes.utf8(Long.toString(number(source) - 1)));
      tx.put(to, Bytes.utf8(Long.toString(number(target) + 1)));
      return true;
    });
  }

  private static long number(Optional<KeyValue> counter) {
    return counter.map(kv -> Long.parseLong(kv.value().toUtf8())).orElse(0L);
  }

  private Bytes other(Bytes than, SplittableRandom random) {
    Bytes key = key(random);
    while (key.equals(than) && keys > 1) {
      key = key(random);
    }
    return key;
  }

  private Bytes key(SplittableRandom random) {
    int number = zipf ? skewed.get().intValue() : random.nextInt(keys);
    return LoadCommand.key(number);
  }
}

package io.quorate.cli.local;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.file.Directories;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code quorate rehearse}: loads a cluster and its clients in one process while the JVM records a
 * profile. The launcher runs it after a build. All servers and clients then start with this
 * profile.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description =
        "Loads servers in this process for some seconds while the JVM records a profile for ahead-of-time compilation.",
    mixinStandardHelpOptions = true)
public final class RehearsalCommand implements Callable<Integer> {
  private static final int KEYS = 2_000;
  private static final int MANY = 64;
  private static final int FEW = 2;
  private static final int RANGE_KEYS = 100;
  private static final Bytes VALUE = Bytes.wrap(new byte[256]);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(1);

  @Option(
      names = "--seconds",
      defaultValue = "20",
      description = "Total duration over all request types (default ${DEFAULT-VALUE}).")
  int seconds;

  private long failed;

  private interface Request {
    Future<?> send(SplittableRandom random);
  }

  @Override
  public Integer call() throws Exception {
    Path directory = Files.createTempDirectory("quorate-rehearsal");
    try {
      rehearse(directory, RehearsalCertificate.create(directory));
    } finally {
      Directories.delete(directory);
    }
    return failed == 0 ? 0 : 1;
  }

  private void rehearse(Path directory, RehearsalCertificate tls)
      throws IOException, InterruptedException {
    try (RehearsalServers servers = new RehearsalServers(directory, tls)) {
      servers.start(0, 1, 2);
      ChannelCredentials trust = TlsChannelCredentials.newBuilder()
          .trustManager(tls.certificate().toFile())
          .build();
      try (QuorateClient client = QuorateClient.open(ClientConfig.of(servers.address(0))
              .withTimeouts(RESPONSE_TIMEOUT, RESPONSE_TIMEOUT.dividedBy(6)));
          RehearsalCalls plain =
              new RehearsalCalls(servers.address(0), InsecureChannelCredentials.create());
          RehearsalCalls secure = new RehearsalCalls(servers.tlsAddress(1), trust)) {
        playSdk(client);
        playEtcd(plain, secure);
        // A restart, an election or a move that first loads its classes takes much longer.
        servers.stop(2);
        servers.start(2, RehearsalServers.INITIAL);
        moveLeader(client);
      }
    }
  }

  private void playSdk(QuorateClient client) throws InterruptedException {
    // Few writers create many small log entries. So the code that runs once per entry or message
    // is compiled as early as the code that runs once per put.
    Request put = random -> client.put(key(random), VALUE);
    await(put.send(new SplittableRandom()));
    play(2, MANY, put);
    play(3, FEW, put);
    play(1, MANY, random -> client.get(key(random)));
    RangeOptions some = RangeOptions.DEFAULT.withLimit(RANGE_KEYS);
    play(1, MANY, random -> client.range(KeyRange.of(key(random), Bytes.EMPTY), some));
    play(1, MANY, random -> {
      Bytes key = key(random);
      return client
          .txn()
          .then(TxnOp.put(key, VALUE), TxnOp.put(key.next(), VALUE))
          .commit();
    });
  }

  private void playEtcd(RehearsalCalls plain, RehearsalCalls secure) throws InterruptedException {
    await(secure.watch(KeyRange.prefix(Bytes.utf8("user1"))));
    await(plain.grantLease());
    play(1, FEW, random -> random.nextInt(4) == 0 ? plain.grantLease() : plain.keepLeaseAlive());
    Request mix = random -> {
      RehearsalCalls calls = random.nextInt(3) == 0 ? secure : plain;
      return switch (random.nextInt(5)) {
        case 0 -> calls.put(key(random));
        case 1, 2 -> calls.txn(key(random), /* create= */ random.nextInt(8) == 0);
        default -> calls.get(key(random));
      };
    };
    play(6, MANY, mix);
    play(4, FEW, mix);
  }

  /** Moves the leading replica of the first region to the store that has none, during puts. */
  private void moveLeader(QuorateClient client) throws InterruptedException {
    PlacementClient placement = client.placement();
    StoreId added = new StoreId(placement.listStores().join().stream()
        .mapToLong(store -> store.getStore().getStoreId())
        .max()
        .orElseThrow());
    long deadline = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      Located located = placement.listRegions().join().get(0);
      List<StoreId> stores = located.region().peers().stream().map(Peer::store).toList();
      if (stores.contains(added) && stores.size() == RehearsalServers.INITIAL) {
        return;
      }
      if (!stores.contains(added)
          && located.leader().isPresent()
          && placement.admin().listOperators(0).join().isEmpty()) {
        // PD refuses until the restarted and the added store have reported.
        await(placement
            .admin()
            .movePeer(located.region().id(), located.leader().get().store(), added)
            .exceptionally(refused -> List.of()));
      }
      play(1, FEW, random -> client.put(key(random), VALUE));
    }
    failed++;
  }

  /** Sends one kind of request for the given number of twentieths of the total time. */
  private void play(int twentieths, int clients, Request request) throws InterruptedException {
    long end = System.nanoTime() + Duration.ofMillis(seconds * 50L * twentieths).toNanos();
    SplittableRandom random = new SplittableRandom();
    Queue<Future<?>> inFlight = new ArrayDeque<>();
    do {
      while (inFlight.size() < clients && System.nanoTime() - end < 0) {
        inFlight.add(request.send(random));
      }
      Future<?> oldest = inFlight.poll();
      if (oldest != null) {
        await(oldest);
      }
    } while (!inFlight.isEmpty() || System.nanoTime() - end < 0);
  }

  private void await(Future<?> response) throws InterruptedException {
    try {
      response.get(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      failed++;
    }
  }

  private static Bytes key(SplittableRandom random) {
    return Bytes.utf8("user" + new SplittableRandom(random.nextInt(KEYS)).nextLong(Long.MAX_VALUE));
  }
}

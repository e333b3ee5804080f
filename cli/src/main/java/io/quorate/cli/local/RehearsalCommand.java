package io.quorate.cli.local;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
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
        "Loads an embedded cluster for some seconds while the JVM records a profile for ahead-of-time compilation.",
    mixinStandardHelpOptions = true)
public final class RehearsalCommand implements Callable<Integer> {
  private static final int KEYS = 20_000;
  private static final int MANY = 64;
  private static final int FEW = 2;
  private static final int RANGE_KEYS = 100;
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
    Bytes value = Bytes.wrap(new byte[256]);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().start()) {
      QuorateClient client = cluster.client();
      // Most requests are puts, since they have the longest path, through all three replicas. A
      // small number of writers creates many small log entries. So the code that runs once per
      // entry or message is compiled as early as the code that runs once per put.
      Request put = random -> client.put(key(random), value);
      play(4, MANY, put);
      play(7, FEW, put);
      Request get = random -> client.get(key(random));
      play(2, MANY, get);
      play(1, FEW, get);
      RangeOptions some = RangeOptions.DEFAULT.withLimit(RANGE_KEYS);
      play(1, MANY, random -> client.range(KeyRange.of(key(random), Bytes.EMPTY), some));

      play(1, MANY, random -> {
        Bytes key = key(random);
        return client
            .txn()
            .then(TxnOp.put(key, value), TxnOp.put(key.next(), value))
            .commit();
      });
      playEtcd(cluster.storeAddress(1), value.toByteString());
      // A failover that loads its classes first takes much longer.
      cluster.killStore(leaderStore(cluster));
      play(1, FEW, put);
    }
    return failed == 0 ? 0 : 1;
  }

  private static int leaderStore(EmbeddedCluster cluster) {
    return IntStream.rangeClosed(1, 3)
        .filter(
            store -> cluster.store(store).filter(node -> node.ledRegions() > 0).isPresent())
        .findFirst()
        .orElse(1);
  }

  private void playEtcd(String store, ByteString value) throws InterruptedException {
    ManagedChannel channel =
        Grpc.newChannelBuilder(store, InsecureChannelCredentials.create()).build();
    try {
      KVGrpc.KVFutureStub etcd = KVGrpc.newFutureStub(channel);
      play(3, MANY, random -> {
        PutRequest.Builder put = PutRequest.newBuilder();
        put.setKey(key(random).toByteString()).setValue(value);
        return etcd.put(put.build());
      });
      play(1, MANY, random -> {
        RangeRequest.Builder get = RangeRequest.newBuilder();
        get.setKey(key(random).toByteString());
        return etcd.range(get.build());
      });
    } finally {
      channel.shutdownNow();
    }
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

package io.quorate.lab.overload;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.Schedule;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.model.Bytes;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code quorate bench light-client}: a process of its own, so that the garbage collections of a
 * flood do not delay it.
 */
@Command(
    name = "light-client",
    description =
        "Sends 200 small gets and puts a second, and prints their times for bench overload until its output is closed.",
    mixinStandardHelpOptions = true)
public final class LightClientCommand implements Callable<Integer> {
  private static final Schedule RATE = Schedule.atRate(200);
  private static final int MAX_IN_FLIGHT = 100_000;
  private static final long LEASE_SECONDS = 3;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Override
  public Integer call() throws InterruptedException {
    try (QuorateClient client = target.open();
        Session session = openSession(client)) {
      ArrayDeque<CompletableFuture<LightSamples.Sample>> running = new ArrayDeque<>();
      Schedule untilClosed =
          (number, now) -> System.out.checkError() ? Schedule.END : RATE.due(number, now);
      new LoadGenerator(MAX_IN_FLIGHT).send(untilClosed, (sent, due) -> {
        Bytes key = Bytes.utf8("a/light/" + sent % 101);
        CompletableFuture<?> request =
            sent % 2 == 0 ? client.get(key) : client.put(key, RequestKind.VALUE);
        running.add(LightSamples.Sample.of(due, request));
        while (!running.isEmpty() && running.element().isDone()) {
          System.out.println(running.remove().join().line());
        }
        return request;
      });
      System.err.println(
          "lease of the light client: " + (session.isLost() ? session.lost().join() : "kept"));
    }
    return 0;
  }

  private static Session openSession(QuorateClient client) {
    // The first request of a process may take longer than the lease lives.
    client.put(Bytes.utf8("a/light/0"), RequestKind.VALUE).join();
    return client.leases().session(LEASE_SECONDS).join();
  }
}

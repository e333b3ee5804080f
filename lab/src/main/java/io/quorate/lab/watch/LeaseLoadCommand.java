package io.quorate.lab.watch;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench lease}: measures grants, keep-alives and the simultaneous expiry of many
 * leases. The main thread waits.
 */
@Command(
    name = "lease",
    description = {
      "Grants leases, keeps them alive, and counts keep-alives, lost leases and the CPU time of the servers.",
      "With --expire, all leases expire at once. Prints the latency of concurrent puts before and during the expiry, and when the last lease was deleted."
    },
    mixinStandardHelpOptions = true)
public final class LeaseLoadCommand implements Callable<Integer> {
  private static final ObjectMapper JSON = new ObjectMapper();
  /** The client sends a keep-alive after one third of the time to live. */
  private static final int KEEP_ALIVES_PER_TTL = 3;

  private static final long POLL_MILLIS = 200;
  private static final int WRITERS = 16;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--leases",
      defaultValue = "100000",
      description = "Number of leases (default ${DEFAULT-VALUE}).")
  int leases;

  @Option(
      names = "--ttl",
      defaultValue = "60",
      description = "TTL of each lease in seconds (default ${DEFAULT-VALUE}).")
  long ttl;

  @Option(names = "--with-key", description = "Attach a key to each lease.")
  boolean withKey;

  @Option(
      names = "--seconds",
      defaultValue = "60",
      description = "Seconds to keep all leases alive and measure (default ${DEFAULT-VALUE}).")
  long seconds;

  @Option(
      names = "--in-flight",
      defaultValue = "256",
      description = "Maximum number of concurrent grants (default ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(names = "--expire", description = "Then let all leases expire at once.")
  boolean expire;

  @Option(
      names = "--pids",
      split = ",",
      description = "Ids of the server processes whose CPU time and memory are measured (Linux).")
  List<Long> pids = List.of();

  @Override
  public Integer call() throws InterruptedException {
    AtomicLong lost = new AtomicLong();
    try (QuorateClient keeper = target.open();
        QuorateClient writer = target.open()) {
      // The first request of a JVM loads its classes and connects, which is no latency of a grant.
      keeper.leases().timeToLive(1, /* keys= */ false).join();
      List<Session> sessions = grant(keeper, lost);
      ProcessCost before = ProcessCost.of(pids);
      TimeUnit.SECONDS.sleep(seconds);
      ProcessCost cost = ProcessCost.of(pids).since(before);
      double perSecond = (double) sessions.size() * KEEP_ALIVES_PER_TTL / ttl;
      ObjectNode kept = JSON.createObjectNode();
      kept.put("phase", "keep-alive").put("leases", sessions.size()).put("ttl", ttl);
      kept.put("keepAlivesPerSecond", Math.round(perSecond)).put("lost", lost.get());
      kept.put("serverCpuUsPerKeepAlive", cost.cpuMillis() * 1000.0 / (perSecond * seconds));
      kept.put("rssMb", cost.residentBytes() >> 20);
      System.out.println(kept);
      boolean whole = lost.get() == 0 && sessions.size() == leases;
      if (expire) {
        expire(keeper, writer, sessions);
      }
      return whole ? 0 : 1;
    }
  }

  private List<Session> grant(QuorateClient client, AtomicLong lost) throws InterruptedException {
    ConcurrentLinkedQueue<Session> granted = new ConcurrentLinkedQueue<>();

    ProcessCost before = ProcessCost.of(pids);
    long startedAt = System.nanoTime();
    LoadGenerator load = new LoadGenerator(inFlight);
    load.sendAll(
        leases,
        number -> client.leases().session(ttl).thenCompose(session -> {
          granted.add(session);
          Futures.ignore(session.lost().thenAccept(why -> lost.incrementAndGet()));
          return withKey
              ? client
                  .put(
                      Bytes.utf8("bench-lease/" + number),
                      Bytes.utf8("v"),
                      PutOptions.DEFAULT.withLease(session.id()))
                  .thenRun(() -> {})
              : CompletableFuture.allOf();
        }));
    double took = (System.nanoTime() - startedAt) / 1e9;
    ProcessCost cost = ProcessCost.of(pids).since(before);
    ObjectNode line = line("grant", load);
    line.put("leases", granted.size()).put("seconds", took);
    line.put("perSecond", Math.round(granted.size() / took));
    line.put("serverCpuUsPerGrant", cost.cpuMillis() * 1000.0 / Math.max(1, granted.size()));
    System.out.println(line);
    return new ArrayList<>(granted);
  }

  private static ObjectNode line(String phase, LoadGenerator load) {
    Histogram latency = load.interval();
    ObjectNode line = JSON.createObjectNode();
    line.put("phase", phase).put("errors", load.errors());
    line.put("p50us", latency.getValueAtPercentile(50) / 1000);
    line.put("p99us", latency.getValueAtPercentile(99) / 1000);
    line.put("maxUs", latency.getMaxValue() / 1000);
    return line;
  }

  /** Measures concurrent puts before and during the expiry of all leases. */
  private void expire(QuorateClient keeper, QuorateClient writer, List<Session> sessions)
      throws InterruptedException {
    LoadGenerator puts = new LoadGenerator(WRITERS)
        .startClients(random -> writer.put(
            Bytes.utf8("bench-foreground/" + random.nextInt(WRITERS * 1000)), Bytes.utf8("v")));
    TimeUnit.SECONDS.sleep(Math.min(10, seconds));
    System.out.println(line("foreground before", puts));
    long startedAt = System.nanoTime();
    sessions.forEach(Session::orphan);
    TimeUnit.SECONDS.sleep(ttl * 2 / 3);
    // From now on the first leases may expire.
    var _ = puts.interval();
    while (!keeper.leases().list().join().isEmpty()) {
      Thread.sleep(POLL_MILLIS);
    }
    ObjectNode line = line("foreground while all expire", puts);
    line.put("allGoneAfterSeconds", (System.nanoTime() - startedAt) / 1e9);
    System.out.println(line);
    puts.stop();
  }
}

package io.quorate.bench.controlplane;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.setup.Endpoints;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.PutRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Sends what the API servers of a Kubernetes cluster send. Of 100 writes, 90 renew the lease object
 * of a node, 6 create or delete a pod, and 4 record an event under one of etcd's leases. All are
 * conditional transactions. Watches, progress requests, lists and compactions run beside them. The
 * writes are thread-safe; the other methods belong to the owner's thread.
 */
public final class ControlPlane implements LoadGenerator.Request, AutoCloseable {
  private static final int NODE_PERCENT = 90;
  private static final int POD_PERCENT = 6;
  private static final int NODES_PER_POD_NAME = 10;

  /** A prime: consecutive renewals are far apart in the key space, and all nodes take turns. */
  private static final long NODE_STRIDE = 2_147_483_647L;

  /** Like an API server, which shares a lease among the events of a minute, but at most 1,000. */
  private static final int EVENTS_PER_LEASE = 1_000;

  private static final long EVENT_TTL_SECONDS = 3_600;
  private static final int CREATES_IN_FLIGHT = 256;
  private static final Duration PROGRESS_PAUSE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 100;

  private final ControlPlaneOptions options;
  private final Endpoints endpoints;
  private final ResourceStore nodes;
  private final ResourceStore pods;
  private final ResourceStore events;
  private final Map<ResourceStore, List<ResourceWatch>> watches = new LinkedHashMap<>();
  private final Recorder delays = new Recorder(3);
  private final TaskScheduler progress = new TaskScheduler("progress-requests");
  private final TaskScheduler maintenance = new TaskScheduler("lists-and-compactions");
  private final AtomicLong renewals = new AtomicLong();
  private final AtomicLong lists = new AtomicLong();
  private final AtomicLong compactions = new AtomicLong();
  private final AtomicReference<@Nullable String> maintenanceFailure = new AtomicReference<>();
  private @Nullable CompletableFuture<Long> lease;
  private int leaseUses;
  private long compactAt;

  private ControlPlane(Endpoints endpoints, ControlPlaneOptions options) {
    this.options = options;
    this.endpoints = endpoints;
    int names = Math.max(1, options.nodes / NODES_PER_POD_NAME);
    this.nodes = store("leases/kube-node-lease/node-", options.nodes, 500);
    this.pods = store("pods/default/pod-", names, 3_000);
    this.events = store("events/default/event-", names, 700);
  }

  /** Creates the missing nodes, and starts the watches, lists and compactions. Blocks. */
  public static ControlPlane start(List<String> addresses, ControlPlaneOptions options)
      throws InterruptedException {
    options.check();
    Endpoints endpoints = Endpoints.plain(addresses, Duration.ofMinutes(1));
    try {
      ControlPlane plane = new ControlPlane(endpoints, options);
      plane.createNodes();
      plane.startReaders();
      return plane;
    } catch (RuntimeException | InterruptedException e) {
      endpoints.close();
      throw e;
    }
  }

  private ResourceStore store(String path, int objects, int valueBytes) {
    return new ResourceStore(endpoints, new Resource(options.prefix + path, objects, valueBytes));
  }

  private void createNodes() throws InterruptedException {
    SplittableRandom random = new SplittableRandom();
    new LoadGenerator(CREATES_IN_FLIGHT).prepare(options.nodes, number -> {
      int node = nextNode();
      return nodes.exists(node) ? CompletableFuture.allOf() : nodes.put(node, 0, random);
    });
  }

  private void startReaders() {
    for (ResourceStore store : List.of(nodes, pods, events)) {
      ResourceStore.Listing start = store.list();
      compactAt = start.revision();
      watches.put(
          store,
          IntStream.range(0, options.watchers)
              .mapToObj(server -> new ResourceWatch(endpoints, server, store, start, delays))
              .toList());
    }
    allWatches()
        .forEach(watch ->
            watch.created().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
    progress
        .task("progress requests", () -> allWatches().forEach(ResourceWatch::requestProgress))
        .every(PROGRESS_PAUSE);
    repeat("list", options.listSeconds, lists, () -> {
      pods.list();
    });
    if (options.compactSeconds > 0) {
      repeat("compaction", options.compactSeconds, compactions, this::compact);
    }
  }

  private void repeat(String name, int seconds, AtomicLong count, Runnable work) {
    maintenance
        .task(name, () -> {
          try {
            work.run();
            count.incrementAndGet();
          } catch (CompletionException e) {
            maintenanceFailure.compareAndSet(null, "a " + name + " failed: " + e.getCause());
          }
        })
        .every(Duration.ofSeconds(seconds));
  }

  /**
   * Like an API server, records the compaction in a key, and compacts at the revision of the
   * previous record.
   */
  private void compact() {
    PutRequest record = PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(options.prefix + "compact_rev_key"))
        .setValue(ByteString.copyFromUtf8(Long.toString(compactAt)))
        .build();
    long now = endpoints.call(KVGrpc.getPutMethod(), record).join().getHeader().getRevision();
    CompactionRequest request =
        CompactionRequest.newBuilder().setRevision(compactAt).build();
    compactAt = now;
    try {
      endpoints.call(KVGrpc.getCompactMethod(), request).join();
    } catch (CompletionException e) {
      // The server's own retention may have compacted further already.
      if (!String.valueOf(Status.fromThrowable(e).getDescription())
          .endsWith("has been compacted")) {
        throw e;
      }
    }
  }

  @Override
  public CompletableFuture<?> send(SplittableRandom random) {
    int percent = random.nextInt(100);
    if (percent < NODE_PERCENT) {
      return nodes.put(nextNode(), 0, random);
    }
    int object = random.nextInt(pods.resource().objects());
    return percent < NODE_PERCENT + POD_PERCENT
        ? pods.createOrDelete(object, random)
        : recordEvent(object, random.split());
  }

  private CompletableFuture<?> recordEvent(int object, SplittableRandom random) {
    return eventLease().thenCompose(id -> events.put(object, id, random));
  }

  private int nextNode() {
    return (int) (renewals.getAndIncrement() % options.nodes * NODE_STRIDE % options.nodes);
  }

  private synchronized CompletableFuture<Long> eventLease() {
    if (lease == null || lease.isCompletedExceptionally() || leaseUses == EVENTS_PER_LEASE) {
      LeaseGrantRequest grant =
          LeaseGrantRequest.newBuilder().setTTL(EVENT_TTL_SECONDS).build();
      lease = endpoints
          .call(LeaseGrpc.getLeaseGrantMethod(), grant)
          .thenApply(granted -> granted.getID());
      leaseUses = 0;
    }
    leaseUses++;
    return lease;
  }

  /** Returns the times from a put to its event since the last call, in nanoseconds. */
  Histogram takeEventDelays() {
    return delays.getIntervalHistogram();
  }

  /** Returns the counters since the start, by name. */
  Map<String, Long> counts() {
    Map<String, Long> counts = new LinkedHashMap<>();
    counts.put("events", allWatches().mapToLong(ResourceWatch::events).sum());
    counts.put(
        "conflicts",
        watches.keySet().stream().mapToLong(ResourceStore::conflicts).sum());
    counts.put("lists", lists.get());
    counts.put("compactions", compactions.get());
    return counts;
  }

  /**
   * Waits for the last events, and compares each watch with a list. Call it once, after the last
   * write has ended.
   *
   * @return descriptions of missing or wrong events, and of failed lists or compactions
   */
  public List<String> verify() throws InterruptedException {
    maintenance.close();
    List<String> violations = new ArrayList<>();
    Optional.ofNullable(maintenanceFailure.get()).ifPresent(violations::add);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.drainSeconds);
    while (!allWatches().allMatch(ResourceWatch::isComplete) && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_MILLIS);
    }
    for (Map.Entry<ResourceStore, List<ResourceWatch>> each : watches.entrySet()) {
      violations.addAll(compare(each.getKey(), each.getValue(), deadline));
    }
    return violations;
  }

  /**
   * Lists again while a watch differs, since events of expired objects may still be on their way.
   */
  private static List<String> compare(
      ResourceStore store, List<ResourceWatch> watches, long deadline) throws InterruptedException {
    while (true) {
      ObjectCache listed = store.list().objects();
      if (watches.stream().allMatch(watch -> watch.matches(listed))
          || System.nanoTime() - deadline >= 0) {
        return watches.stream()
            .flatMap(watch -> watch.violations(listed).stream())
            .toList();
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private Stream<ResourceWatch> allWatches() {
    return watches.values().stream().flatMap(List::stream);
  }

  @Override
  public void close() {
    progress.close();
    endpoints.close();
    maintenance.close();
  }
}

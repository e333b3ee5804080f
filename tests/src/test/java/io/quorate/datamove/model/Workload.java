package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.BulkImport;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.SortOrder;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.Page;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.TypedView;
import io.quorate.datamove.Background;
import io.quorate.datamove.model.Request.Delete;
import io.quorate.datamove.model.Request.Put;
import io.quorate.datamove.model.Request.Response;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients of one run. Each method is one action of a client, and records it in the history.
 * Thread-safe.
 */
final class Workload {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Run run;
  private final History history;
  private final LongSupplier watched;
  private final BlockingClient client;
  private final RangeChecks ranges;
  private final AtomicLongArray leases = new AtomicLongArray(3);
  private final AtomicInteger imports = new AtomicInteger();

  /** Each action of a client holds the read lock. */
  private final ReadWriteLock acting = new ReentrantReadWriteLock(true);

  /** @param watched returns the revision up to which a watch has received all changes */
  Workload(Run run, LongSupplier watched) {
    this.watched = watched;
    this.run = run;
    this.history = run.history();
    this.ranges = new RangeChecks(run, TIMEOUT);
    this.client = run.cluster().client().blocking();
  }

  /** Acts until the condition ends. During disturbances an error is an allowed answer. */
  void client(Random random, BooleanSupplier running) {
    Requests requests =
        new Requests(random, run.features(), () -> leases.get(random.nextInt(leases.length())));
    while (running.getAsBoolean()) {
      acting.readLock().lock();
      try {
        act(random, requests);
      } catch (QuorateException e) {
        if (e instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED) {
          run.coverage().reached(Coverage.Path.COMPACTED_READ);
        }
      } finally {
        acting.readLock().unlock();
      }
    }
  }

  /**
   * Sends small writes until the condition ends. They read nothing, so few of them wait. Returns
   * how many were acknowledged.
   */
  long writer(Random random, BooleanSupplier running) {
    Requests requests = new Requests(random, run.features(), () -> 0);
    long acknowledged = 0;
    while (running.getAsBoolean()) {
      Request request = requests.smallWrite();
      acknowledged += send(driver(random, request), request, TIMEOUT) ? 1 : 0;
    }
    return acknowledged;
  }

  /** Runs a task while no client acts. */
  void pause(Background.Task task) throws Exception {
    acting.writeLock().lock();
    try {
      task.run();
    } finally {
      acting.writeLock().unlock();
    }
  }

  private void act(Random random, Requests requests) {
    int choice = random.nextInt(100);
    if (choice < 10) {
      gets(Stream.generate(requests::anyKey).limit(1 + random.nextInt(8)).toList());
    } else if (choice < 28) {
      ranges.any(random, requests);
    } else if (choice < 31 && run.has(Feature.LEASES)) {
      changeLease(random);
    } else if (choice < 33 && run.has(Feature.LEASES)) {
      listLease(leases.get(random.nextInt(leases.length())));
    } else if (choice >= 97) {
      readPages(requests.anyRange(), requests.anyOrder(), 1 + random.nextInt(8));
    } else {
      boolean hurried = run.has(Feature.SHORT_TIMEOUTS) && random.nextInt(8) == 0;
      Request request = requests.next();
      send(
          driver(random, request),
          request,
          hurried ? Duration.ofMillis(1 + random.nextInt(30)) : TIMEOUT);
    }
  }

  private Driver driver(Random random, Request request) {
    Driver other = random.nextBoolean() && run.has(Feature.ETCD_API)
        ? new EtcdDriver(run.cluster().channel(1 + random.nextInt(ModelCluster.STORES)))
        : new InteractiveDriver(client);
    return other.supports(request) && random.nextBoolean() ? other : new SdkDriver(client);
  }

  /** Returns whether the request has succeeded. */
  boolean send(Driver driver, Request request, Duration timeout) {
    long minRevision = history.minRevision();
    try {
      Response response = driver.send(request, timeout);
      history.add(
          new History.Done(driver.getClass().getSimpleName(), request, minRevision, response));

      return true;
    } catch (RuntimeException e) {
      if (!driver.isCertain(e)) {
        history.unknown.add(request);
        run.coverage().reached(Coverage.Path.UNKNOWN_OUTCOME);
      } else if (String.valueOf(e.getMessage()).contains("lease not found")) {
        assertThat(request.leases())
            .as("leases of refused %s", request)
            .containsAnyElementsOf(history.endingLeases);
      }
      return false;
    }
  }

  /** Returns the revision whose state of the key the list of a lease's keys must at least show. */
  private long minRevision(Bytes key) {
    return Math.max(run.firstRevision(), Math.max(watched.getAsLong(), history.minRevision(key)));
  }

  /** Sends gets at the same time, so that a store reads them together. */
  void gets(List<Bytes> keys) {
    long minRevision = Math.max(watched.getAsLong(), history.minRevision());
    List<CompletableFuture<Optional<KeyValue>>> results =
        keys.stream().map(run.cluster().client()::get).toList();
    for (int i = 0; i < keys.size(); i++) {
      Bytes key = keys.get(i);
      results
          .get(i)
          .thenAccept(found -> history.observe(
              "get of " + key + " after revision " + minRevision,
              model -> assertThat(model.since(key, minRevision)).contains(found)))
          .exceptionally(failure -> null)
          .join();
    }
  }

  void readPast(KeyRange range, long revision) {
    RangeResult found = client.range(range, RangeOptions.DEFAULT.at(revision));
    assertThat(found.revision()).isEqualTo(revision);
    observe("range", range, revision, found);
  }

  /** Reads a range by page tokens, and then by an iterator at the same revision. */
  private void readPages(KeyRange range, SortOrder order, int pageKeys) {
    TypedView<Bytes, Bytes> view =
        TypedView.of(run.cluster().client(), Bytes.EMPTY, Codecs.BYTES, Codecs.BYTES);
    Scan<Bytes> ascending = Scan.range(range.start(), range.end()).withLimit(pageKeys);
    Scan<Bytes> scan = order == SortOrder.ASCENDING ? ascending : ascending.descending();
    Page<Bytes, Bytes> page = view.page(scan);
    long revision = page.revision();
    List<Entry<Bytes, Bytes>> paged = new ArrayList<>(page.entries());
    while (page.nextToken().isPresent()) {
      page = view.page(scan.after(page.nextToken().get()).atTokenRevision());
      paged.addAll(page.entries());
    }
    List<KeyValue> iterated = new ArrayList<>();
    client
        .iterate(range, new Request.Read(range, 0, order).options().at(revision))
        .forEachRemaining(iterated::add);
    history.observe(order + " pages of " + range + " at revision " + revision, model -> {
      List<KeyValue> expected = new ArrayList<>(model.range(range, revision));
      if (order == SortOrder.DESCENDING) {
        Collections.reverse(expected);
      }
      Differences.assertNone(paged.stream().map(Entry::stored).toList(), expected);
      Differences.assertNone(iterated, expected);
    });
  }

  void observe(String how, KeyRange range, long revision, RangeResult found) {
    history.observe(how + " of " + range + " at revision " + revision, model -> {
      Differences.assertNone(found.kvs(), model.range(range, revision));
      assertThat(found.count()).isEqualTo(found.kvs().size());
    });
  }

  private void changeLease(Random random) {
    int slot = random.nextInt(leases.length());
    boolean expires = random.nextInt(4) == 0;
    long granted = client.leases().grant(expires ? 2 : 3600).id();
    if (expires) {
      history.endingLeases.add(granted);
    }
    long old = leases.get(slot);
    if (old != 0 && history.endingLeases.add(old)) {
      try {
        // Other clients continue to put keys under it.
        revoke(old);

      } finally {
        leases.set(slot, granted);
      }
    }
    leases.set(slot, granted);
  }

  void revoke(long lease) {
    history.endingLeases.add(lease);
    client.leases().revoke(lease);
    long after = client.snapshot().revision();
    history.observe(
        "keys of revoked lease " + lease + " at revision " + after,
        model -> assertThat(model.range(Requests.ALL, after)).noneMatch(kv -> kv.lease() == lease));
  }

  /** Writes the keys that never change afterwards. */
  void putQuietKeys() {
    for (int first = 0; first < Requests.KEYS; first += 20) {
      List<Request.Step> puts = IntStream.range(first, first + 20)
          .<Request.Step>mapToObj(
              i -> new Put(Requests.quietKey(i), Bytes.utf8("quiet " + i), 0, 0))
          .toList();
      assertThat(send(
              new SdkDriver(client), new Request(Optional.empty(), puts, List.of()), Run.TIMEOUT))
          .isTrue();
    }
  }

  /** Puts a random key and one in the last region under a lease. Both puts must succeed. */
  void putUnder(long lease, Random random) {
    for (Bytes key :
        List.of(Requests.key(random.nextInt(Requests.KEYS)), Bytes.utf8("m/" + lease))) {
      Put put = new Put(key, Bytes.utf8(UUID.randomUUID().toString()), lease, 0);
      assertThat(send(new SdkDriver(client), Request.of(put), Run.TIMEOUT))
          .as("success of %s", put)
          .isTrue();
    }
  }

  void listLease(long lease) {
    if (lease == 0) {
      return;
    }
    List<Long> minRevisions = IntStream.range(0, Requests.KEYS)
        .mapToObj(Requests::key)
        .map(this::minRevision)
        .toList();
    LeaseStatus status = client.leases().timeToLive(lease, true);
    history.observe("keys of lease " + lease, model -> {
      assertThat(status.exists() || history.endingLeases.contains(lease)).isTrue();
      for (int number = 0; status.exists() && number < Requests.KEYS; number++) {
        Bytes key = Requests.key(number);
        assertThat(model
                .since(key, minRevisions.get(number))
                .map(kv -> kv.map(KeyValue::lease).equals(Optional.of(lease))))
            .as("whether %s has the lease", key)
            .contains(status.keys().contains(key));
      }
    });
  }

  /** Sends a value and a transaction at the cluster's limits, and both just above them. */
  void reachLimits(Random random) {
    RequestLimits limits = run.cluster().limits();
    for (Request above : List.of(putOfSize(limits.bytes()), puts(limits.txnOperations() + 1))) {
      assertThat(send(new SdkDriver(client), above, TIMEOUT))
          .as("success above %s", limits)
          .isFalse();
    }
    Request value = putOfSize(limits.bytes() - 512);
    if (send(driver(random, value), value, TIMEOUT)) {
      run.coverage().reached(Coverage.Path.LARGEST_VALUE);
    }
    Request transaction = puts(limits.txnOperations());
    if (send(driver(random, transaction), transaction, TIMEOUT)) {
      run.coverage().reached(Coverage.Path.LARGEST_TRANSACTION);
    }
  }

  private static Request putOfSize(int bytes) {
    String unique = UUID.randomUUID().toString();
    return Request.of(new Put(
        Bytes.utf8("m/large"), Bytes.utf8(unique + ".".repeat(bytes - unique.length())), 0, 0));
  }

  /** Returns a transaction over the first and the last region. */
  private static Request puts(int count) {
    Bytes unique = Bytes.utf8(UUID.randomUUID().toString());
    return new Request(
        Optional.empty(),
        IntStream.range(0, count)
            .<Request.Step>mapToObj(i ->
                new Put(Bytes.utf8((i % 2 == 0 ? "b/" : "m/") + i), unique, 0, 0))
            .toList(),
        List.of());
  }

  /**
   * Imports a range, mostly one that is ingested as a file and too large to be deleted by one
   * entry, and often deletes it again.
   */
  void importRange(Random random) throws Exception {
    KeyRange range =
        KeyRange.prefix(Requests.IMPORTED.concat(Bytes.utf8(imports.incrementAndGet() + "/")));
    boolean large = random.nextInt(3) > 0;
    Map<Bytes, Bytes> entries = new TreeMap<>();
    for (int i = large ? 4_200 : 1 + random.nextInt(50); i > 0; i--) {
      entries.put(
          range.start().concat(Bytes.utf8(String.format(Locale.ROOT, "%0700d", i))),
          Bytes.utf8(i + ".".repeat(60)));
    }
    history.imported.putAll(entries);
    history.log("import of " + entries.size() + " keys into " + range);
    try (BulkImport load = BulkImport.open(run.cluster().client(), run.directory())) {
      for (Map.Entry<Bytes, Bytes> entry : entries.entrySet()) {
        load.add(entry.getKey(), entry.getValue());
      }
      load.run(BulkImport.Options.DEFAULT, progress -> {});
    }
    long after = client.snapshot().revision();
    history.observe(
        "import of " + range,
        model -> assertThat(model.range(range, after).size()).isEqualTo(entries.size()));
    if (large) {
      run.coverage().reached(Coverage.Path.LARGE_IMPORT);
    }
    if (run.has(Feature.DELETIONS)
        && send(new SdkDriver(client), Request.of(new Delete(range)), TIMEOUT)
        && large) {
      run.coverage().reached(Coverage.Path.LARGE_DELETION);
      // The stores still write the tombstones, so each put divides the lock on the range.
      List<Bytes> keys = List.copyOf(entries.keySet());
      for (int i = 0; i < 3; i++) {
        Put put = new Put(keys.get(random.nextInt(keys.size())), Bytes.utf8("after " + i), 0, 0);
        send(new SdkDriver(client), Request.of(put), TIMEOUT);
      }
    }
  }
}

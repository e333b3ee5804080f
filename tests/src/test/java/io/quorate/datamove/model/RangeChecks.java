package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.datamove.model.Request.Found;
import io.quorate.datamove.model.Request.Read;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.store.StoreNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the kinds of ranges in the manual's table of reads by both APIs. Records for each that it
 * must equal the model at the revision that it names, and that this revision is recent enough.
 * Thread-safe.
 */
final class RangeChecks {
  /** After this time without the leaders, an endpoint may go below its least revision. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(1);

  /** A range and the revision at which an endpoint has shown it. */
  private record Shown(KeyRange range, long revision) {}

  private final Run run;
  private final Duration timeout;
  private final History history;
  private final Map<StoreNode, Shown> lastShown = new ConcurrentHashMap<>();

  /** @param timeout of each request */
  RangeChecks(Run run, Duration timeout) {
    this.run = run;
    this.timeout = timeout;
    this.history = run.history();
  }

  /** Sends one range of any kind to any store. It may fail during a disturbance. */
  void any(Random random, Requests requests) {
    try {
      send(random, requests);
    } catch (StatusRuntimeException e) {
      // As for the SDK, an error is an allowed answer.
    }
  }

  /** Same while all leaders are up. Only a compaction may refuse the range then. */
  private void anyThatMustEnd(Random random, Requests requests) {
    try {
      send(random, requests);
    } catch (StatusRuntimeException e) {
      assertThat(e).hasMessageContaining("compacted");
    } catch (RefusedException e) {
      assertThat(e).hasMessageContaining("compacted");
    }
  }

  private void send(Random random, Requests requests) {
    int store = 1 + random.nextInt(ModelCluster.STORES);
    Read read = requests.anyRead();
    long past = Math.max(run.firstRevision(), history.minRevision() - random.nextInt(300));
    long revision = random.nextInt(3) == 0 ? past : 0;
    boolean stale = random.nextInt(3) > 0;
    try {
      switch (random.nextInt(6)) {
        case 0 -> pages(store, read, revision, stale);
        case 1 -> inTransaction(read, past);
        case 2, 3 -> bySdk(store, read, revision, stale);
        default -> byEtcd(store, read, revision, stale);
      }
    } catch (CompletionException e) {
      throw e.getCause() instanceof QuorateException failure ? failure : e;
    }
  }

  /**
   * Returns the revision of the result.
   *
   * @param revision 0 for the newest
   */
  long bySdk(int store, Read read, long revision, boolean stale) {
    long acknowledged = history.minRevision();
    RangeResult found = run.cluster()
        .clientNear(store)
        .blocking()
        .range(read.range(), options(read, revision, stale));
    String what = (stale ? "stale " : "") + read + " by the SDK near store " + store;
    requireRevision(what, found.revision(), revision, stale ? 0 : acknowledged);
    requireState(what, read, found.revision(), found(found.kvs(), found.count()));
    return found.revision();
  }

  private void inTransaction(Read read, long revision) {
    BlockingClient client = run.cluster().client().blocking();
    TxnOp range = TxnOp.range(read.range(), read.options().at(revision));
    RangeResult found = (RangeResult)
        client.txn().then(range).timeout(timeout).commit().results().get(0);
    String what = read + " in a transaction";
    requireRevision(what, found.revision(), revision, 0);
    requireState(what, read, revision, found(found.kvs(), found.count()));
  }

  /** Reads up to the limit page by page. Pages have no count. */
  private void pages(int store, Read read, long revision, boolean stale) {
    long acknowledged = history.minRevision();
    PageReader pages =
        run.cluster().clientNear(store).pages(read.range(), options(read, revision, stale));
    String what = (stale ? "stale " : "") + "pages of " + read + " near store " + store;
    List<KeyValue> all = new ArrayList<>();
    for (Optional<RangeResult> page = pages.next().join();
        page.isPresent();
        page = pages.next().join()) {
      requireRevision(what, page.get().revision(), pages.revision(), 0);
      all.addAll(page.get().kvs());
    }
    long shown = pages.revision();
    requireRevision(what, shown, revision, stale ? 0 : acknowledged);
    history.observe(
        what + " at revision " + shown,
        model -> Differences.assertNone(
            found(all, 0).kvs(), expected(model, read, shown).kvs()));
  }

  /** Returns the revision of the header. */
  long byEtcd(int store, Read read, long revision, boolean serializable) {
    long acknowledged = history.minRevision();
    Optional<StoreNode> process = run.cluster().processes().store(store);
    Optional<Shown> before = process.map(lastShown::get);
    RangeResponse response =
        new EtcdDriver(run.cluster().channel(store)).range(read, revision, serializable, timeout);
    long header = response.getHeader().getRevision();
    long shown = revision > 0 ? revision : header;
    String what = (serializable ? "serializable " : "") + read + " by etcd's API of store " + store;
    requireRevision(what, header, 0, serializable && revision == 0 ? 0 : acknowledged);
    requireState(what, read, shown, EtcdDriver.found(response));
    // In one JVM, the port of a namespace belongs to whichever store has opened it first.
    if (response.getHeader().getMemberId() == store
        && process.isPresent()
        && process.equals(run.cluster().processes().store(store))) {
      if (revision == 0) {
        before.ifPresent(earlier -> requireNoStepBack(what, read.range(), header, earlier));
      }
      lastShown.put(process.get(), new Shown(read.range(), shown));
    }
    return header;
  }

  /** Holds also without leaders: no key returns to a state before the one that was shown. */
  private void requireNoStepBack(String what, KeyRange range, long revision, Shown earlier) {
    if (revision < earlier.revision()
        && revision >= run.firstRevision()
        && range.overlaps(earlier.range())) {
      KeyRange both = range.intersect(earlier.range());
      history.observe(
          what + " at revision " + revision + " after " + earlier,
          model -> Differences.assertNone(
              model.range(both, revision), model.range(both, earlier.revision())));
    }
  }

  /**
   * Checks that each endpoint's serializable ranges reach the headers of its other responses, and
   * that ranges of every kind end. All leaders must be up.
   */
  void followEndpoints(Random random, Requests requests) {
    for (int store = 1; store <= ModelCluster.STORES; store++) {
      EtcdDriver endpoint = new EtcdDriver(run.cluster().channel(store));
      long least = endpoint.revisionOfLeaseQuery();
      for (int i = 0; i < 20; i++) {
        if (random.nextBoolean()) {
          least = Math.max(least, endpoint.revisionOfLeaseQuery());
        }
        long began = System.nanoTime();
        long revision = byEtcd(store, requests.anyRead(), 0, /* serializable= */ true);
        if (System.nanoTime() - began >= LEADER_TIMEOUT.toNanos()) {
          break;
        }
        requireRevision("serializable range of store " + store, revision, 0, least);
        least = revision;
      }
      for (int i = 0; i < 6; i++) {
        anyThatMustEnd(random, requests);
      }
    }
  }

  /** @param named 0 if the request names no revision */
  private void requireRevision(String what, long actual, long named, long least) {
    history.observe(
        "revision of " + what,
        model -> assertThat(actual)
            .isBetween(named > 0 ? named : least, named > 0 ? named : Long.MAX_VALUE));
  }

  private void requireState(String what, Read read, long revision, Found found) {
    // The model begins at the first revision. A replica that lags may name an earlier one.
    if (revision >= run.firstRevision()) {
      history.observe(what + " at revision " + revision, model -> {
        Found expected = expected(model, read, revision);
        Differences.assertNone(found.kvs(), expected.kvs());
        assertThat(found.count()).as("count").isEqualTo(expected.count());
      });
    }
  }

  private static Found expected(Keyspace model, Read read, long revision) {
    return (Found) model
        .evaluate(Request.of(read), revision, revision)
        .response()
        .results()
        .get(0);
  }

  private static Found found(List<KeyValue> kvs, long count) {
    return new Found(kvs.stream().map(Keyspace::withoutTtl).toList(), count);
  }

  private RangeOptions options(Read read, long revision, boolean stale) {
    RangeOptions options = read.options().at(revision).withTimeout(timeout);
    return stale ? options.withStale() : options;
  }
}

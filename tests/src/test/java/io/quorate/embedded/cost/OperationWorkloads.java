package io.quorate.embedded.cost;

import static io.quorate.embedded.cost.Dataset.DATA;
import static io.quorate.embedded.cost.Dataset.VALUE;
import static io.quorate.embedded.cost.Dataset.key;
import static io.quorate.embedded.cost.Growth.CALLERS;
import static io.quorate.embedded.cost.Growth.DELETED_KEYS;
import static io.quorate.embedded.cost.Growth.KEYS;
import static io.quorate.embedded.cost.Growth.REGIONS;
import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingLeases;
import io.quorate.client.BlockingWatch;
import io.quorate.client.BulkImport;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.typed.Scan;
import io.quorate.client.watch.WatchOptions;
import io.quorate.embedded.cost.Workload.Action;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The operations of the SDK, with the reasons for which some may cost more as the data grows. */
final class OperationWorkloads {

  static final String SORT = "range sorted by value";
  static final String TOMBSTONES =
      "a scan passes the deleted keys in its way until garbage collection removes them";

  private static final String COUNTED_REGIONS = "every region counts its own keys";
  private static final String NO_INDEX = "only keys are indexed, so all are candidates";
  private static final RangeOptions TEN = RangeOptions.DEFAULT.withLimit(10).withoutCount();
  private static final Duration HOUR = Duration.ofHours(1);

  private OperationWorkloads() {}

  static Stream<Workload> all() {
    return Stream.of(
            keys(),
            scans(SortOrder.ASCENDING),
            scans(SortOrder.DESCENDING),
            wholeRanges(),
            transactions(),
            leases(),
            changes())
        .flatMap(group -> group);
  }

  private static Stream<Workload> keys() {
    return Stream.of(
        Workload.of("get", data -> data.kv.get(key(1))),
        Workload.of("get of a missing key", data -> data.kv.get(key(1).concat(data.newKey()))),
        Workload.of("getAll", data -> data.kv.getAll(List.of(key(1), key(2), key(199)))),
        Workload.of("snapshot", data -> data.kv.snapshot().get(key(1)).join()),
        Workload.of("put", data -> data.kv.put(key(50), VALUE)),
        Workload.of(
            "putAll",
            data ->
                data.kv.putAll(Map.of(data.newKeyInFirstRegion(), VALUE, data.newKey(), VALUE))),
        Workload.of("add", data -> data.kv.add(key(51), 1)),
        Workload.of("min", data -> data.kv.min(key(51), 1)),
        Workload.of("max", data -> data.kv.max(key(51), 2)),
        Workload.of("typed add", data -> data.view.add(Dataset.name(52), 1)),
        Workload.of("putIfAbsent", data -> data.view.putIfAbsent(Dataset.name(53), 1L)),
        Workload.of("compareAndSet", data -> data.view.compareAndSet(Dataset.name(53), 1L, 1L)),
        Workload.of(
            "update", data -> data.view.update(Dataset.name(54), old -> old.orElseThrow() + 1)),
        Workload.of("append", data -> data.kv.append(utf8("log/"), VALUE)),
        Workload.of("timeToLive", data -> data.kv.timeToLive(putNew(data))),
        Workload.of("delete", data -> data.kv.delete(putNew(data))),
        Workload.of(
            "deleteRange",
            data -> data.kv.deleteRange(KeyRange.prefix(putNew(data)), DeleteOptions.DEFAULT)),
        Workload.prepared("import", data -> () -> {
          try (BulkImport load = BulkImport.open(data.client, data.directory)) {
            load.add(data.newKey(), VALUE);
            load.run(BulkImport.Options.DEFAULT, progress -> {});
          }
        }));
  }

  private static Bytes putNew(Dataset data) {
    Bytes key = data.newKey();
    data.kv.put(key, VALUE, HOUR);
    return key;
  }

  private static Stream<Workload> scans(SortOrder order) {
    RangeOptions ten = TEN.sortedBy(SortTarget.KEY, order);
    RangeOptions counted = RangeOptions.DEFAULT.withLimit(10).sortedBy(SortTarget.KEY, order);
    Scan<String> all = Scan.<String>all().withLimit(10);
    Scan<String> scan = order == SortOrder.ASCENDING ? all : all.descending();
    return Stream.of(
            Workload.of(order + " range", data -> data.kv.range(DATA, ten)),
            Workload.of(
                order + " iterate", data -> data.kv.iterate(DATA, ten).forEachRemaining(kv -> {})),
            Workload.of(
                order + " page token",
                data ->
                    data.view.page(scan.after(data.view.page(scan).nextToken().orElseThrow()))),
            Workload.of(order + " stale range", data -> data.kv.range(DATA, ten.withStale()))
                .growsWith(REGIONS, "the revision is the lowest one that all regions can serve"),
            Workload.of(order + " counted range", data -> data.kv.range(DATA, counted))
                .growsWith(REGIONS, COUNTED_REGIONS),
            Workload.of(order + " range of etcd", data -> etcdRange(data, order))
                .growsWith(REGIONS, COUNTED_REGIONS),
            Workload.of(
                order + " range in a txn of one region",
                data -> readAndPut(data, data.firstRegion(), ten)),
            Workload.of(
                order + " range in a txn of several regions", data -> readAndPut(data, DATA, ten)),
            Workload.of(
                order + " scan in transact",
                data -> data.kv.transact(tx -> {
                  tx.put(data.unsharedKey(), VALUE);
                  return data.view.in(tx).scan(scan);
                })))
        .map(workload -> workload.growsWith(DELETED_KEYS, TOMBSTONES));
  }

  private static void readAndPut(Dataset data, KeyRange range, RangeOptions options) {
    data.kv
        .txn()
        .then(TxnOp.range(range, options), TxnOp.put(data.newKeyInFirstRegion(), VALUE))
        .commit();
  }

  private static void etcdRange(Dataset data, SortOrder order) {
    RangeRequest request = RangeRequest.newBuilder()
        .setKey(data.client.prefix().concat(DATA.start()).toByteString())
        .setRangeEnd(data.client.prefix().concat(DATA.end()).toByteString())
        .setSortOrder(
            order == SortOrder.ASCENDING
                ? RangeRequest.SortOrder.ASCEND
                : RangeRequest.SortOrder.DESCEND)
        .setLimit(10)
        .build();
    assertThat(KVGrpc.newBlockingStub(data.etcd).range(request).getKvsCount()).isEqualTo(10);
  }

  private static Stream<Workload> wholeRanges() {
    return Stream.of(
            Workload.of("count", data -> data.kv.count(DATA)).growsWith(REGIONS, COUNTED_REGIONS),
            Workload.of(
                    SORT,
                    data ->
                        data.kv.range(DATA, TEN.sortedBy(SortTarget.VALUE, SortOrder.ASCENDING)))
                .growsWith(KEYS, NO_INDEX)
                .growsWith(REGIONS, NO_INDEX),
            Workload.of(
                    "filtered range",
                    data -> data.kv.range(DATA, TEN.filtered(new RevisionFilter(0, 1, 0, 0))))
                .growsWith(KEYS, NO_INDEX)
                .growsWith(REGIONS, NO_INDEX),
            Workload.of(
                    "compare of a range",
                    data -> data.kv
                        .txn()
                        .when(Compare.exists(key(0)).onEvery(data.firstRegion()))
                        .commit())
                .growsWith(KEYS, "the condition concerns every key"),
            Workload.of(
                    "range after a write in a txn of several regions",
                    data -> data.kv
                        .txn()
                        .then(
                            TxnOp.put(key(62), VALUE),
                            TxnOp.range(data.firstRegion(), TEN),
                            TxnOp.put(data.newKey(), VALUE))
                        .commit())
                .growsWith(
                    KEYS, "all reads start at once, before it is known which keys the writes hide")
                .growsWith(CALLERS, "each writes into the range that the others have read"),
            Workload.of(
                    "counted range in a txn",
                    data ->
                        readAndPut(data, data.firstRegion(), RangeOptions.DEFAULT.withLimit(10)))
                .growsWith(
                    KEYS,
                    "the cached counts of blocks lack the writes that apply has not stored yet"))
        .map(workload -> workload.growsWith(DELETED_KEYS, TOMBSTONES));
  }

  private static Stream<Workload> transactions() {
    return Stream.of(
        Workload.of(
            "txn of two regions",
            data -> data.kv
                .txn()
                .when(Compare.exists(key(1)))
                .then(TxnOp.put(data.newKeyInFirstRegion(), VALUE), TxnOp.put(data.newKey(), VALUE))
                .commit()),
        Workload.of(
            "transact on a common key",
            data -> data.kv.transact(tx -> {
              tx.put(key(61), tx.get(key(61)).orElseThrow().value());
              tx.put(data.newKey(), VALUE);
              return true;
            })),
        Workload.of(
            "transact with a counter and an append",
            data -> data.kv.transact(tx -> {
              tx.add(utf8("counter"), 1);
              tx.append(utf8("audit/"), VALUE);
              tx.put(data.newKey(), VALUE);
              return true;
            })));
  }

  private static Stream<Workload> leases() {
    return Stream.of(
        Workload.of("life of a lease", data -> {
          BlockingLeases leases = data.kv.leases();
          long lease = leases.grant(HOUR.toSeconds()).id();
          data.kv.put(data.newKey(), VALUE, PutOptions.DEFAULT.withLease(lease));
          leases.keepAliveOnce(lease);
          leases.timeToLive(lease, /* keys= */ true);
          leases.revoke(lease);
        }),
        Workload.of("list of leases", data -> data.kv.leases().list())
            .growsWith(REGIONS, "every region may own leases"));
  }

  private static Stream<Workload> changes() {
    return Stream.of(
        Workload.of("watch of a past change", data -> {
          long revision = data.kv.put(key(70), VALUE).revision();
          try (BlockingWatch watch =
              data.kv.watch(data.firstRegion(), WatchOptions.DEFAULT.from(revision))) {
            watch.take();
          }
        }),
        Workload.prepared("event of a watch", data -> {
          BlockingWatch watch = data.closeLater(data.kv.watch(DATA, WatchOptions.DEFAULT));
          return putAndAwait(data, () -> watch.take().revision());
        }),
        Workload.prepared("event of a feed", data -> {
          ChangeFeed feed =
              ChangeFeed.open(data.client, ChangeFeedOptions.of("cost", data.firstRegion()));
          data.closeLater(feed::end);
          return putAndAwait(data, () -> {
            assertThat(feed.poll(Duration.ofMinutes(1))).isPresent();
            return feed.position().revision();
          });
        }));
  }

  /** @param receive waits for changes, and returns their revision */
  private static Action putAndAwait(Dataset data, Callable<Long> receive) {
    AtomicLong received = new AtomicLong();
    return () -> {
      long revision = data.kv.put(key(70), VALUE).revision();
      synchronized (received) {
        while (received.get() < revision) {
          received.set(receive.call());
        }
      }
    };
  }
}

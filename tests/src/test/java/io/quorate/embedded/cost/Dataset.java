package io.quorate.embedded.cost;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.quorate.client.BlockingClient;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KvClient;
import io.quorate.client.lease.Session;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.typed.TypedView;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * The keys and regions of one measurement, under a prefix of their own. Workloads neither create
 * nor delete keys in {@link #DATA}. Thread-safe.
 */
final class Dataset {
  static final KeyRange DATA = KeyRange.prefix(utf8("d/"));
  static final Bytes VALUE = utf8("1");

  private static final int BASE_KEYS = 200;
  private static final int BASE_REGIONS = 2;

  final Growth growth;
  final KvClient client;
  final BlockingClient kv;
  final TypedView<String, Long> view;
  final Channel etcd;
  final Path directory;

  private final AtomicLong names = new AtomicLong();
  private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

  Dataset(Growth growth, KvClient whole, Channel etcd, Path directory) {
    this.growth = growth;
    this.client = PrefixClient.of(whole, utf8(growth + "/"));
    this.kv = client.blocking();
    this.view = TypedView.of(client, DATA.start(), Codecs.STRING, Codecs.LONG);
    this.etcd = etcd;
    this.directory = directory;
  }

  static Bytes key(int number) {
    return DATA.start().concat(utf8(name(number)));
  }

  /** Returns a key as {@link #view} names it. */
  static String name(int number) {
    return Integer.toString(100_000 + number);
  }

  /** Deleted keys lie between the live ones, and all borders of regions in the middle. */
  void create() {
    int keys = BASE_KEYS * growth.factorOf(Growth.KEYS);
    split(IntStream.range(1, BASE_REGIONS * growth.factorOf(Growth.REGIONS))
        .mapToObj(i -> client.prefix().concat(key(keys / 2)).concat(key(i)))
        .toList());
    putAll(IntStream.range(0, BASE_KEYS * growth.factorOf(Growth.DELETED_KEYS))
        .mapToObj(i -> key(i % BASE_KEYS).concat(utf8("-" + i))));
    // Short ranges are deleted without work in the background.
    for (int i = 0; i < BASE_KEYS; i += 20) {
      kv.deleteRange(KeyRange.of(key(i), key(i + 20)), DeleteOptions.DEFAULT);
    }
    putAll(IntStream.range(0, keys).mapToObj(Dataset::key));
    assertThat(kv.count(DATA)).isEqualTo(keys);
  }

  private void putAll(Stream<Bytes> keys) {
    kv.putAll(keys.collect(Collectors.toMap(key -> key, key -> VALUE)));
  }

  private void split(List<Bytes> borders) {
    Awaitility.await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> {
      List<Bytes> missing = new ArrayList<>(borders);
      client
          .base()
          .placement()
          .lookup(KeyRange.ALL, 1000)
          .join()
          .regions()
          .forEach(located -> missing.remove(located.region().range().start()));
      if (!missing.isEmpty()) {
        client
            .base()
            .placement()
            .admin()
            .split(missing.stream().limit(50).toList(), false)
            .join();
      }
      return missing.isEmpty();
    });
  }

  /** Returns the half of {@link #DATA} that lies in the first region. */
  KeyRange firstRegion() {
    return KeyRange.of(DATA.start(), key(BASE_KEYS * growth.factorOf(Growth.KEYS) / 2));
  }

  /** Returns an unused key, or prefix, in the last region. */
  Bytes newKey() {
    return utf8("z/" + names.incrementAndGet() + ".");
  }

  /** Returns a key of {@link #DATA} that differs between concurrent callers. */
  Bytes unsharedKey() {
    return key(20 + (int) (names.incrementAndGet() % 20));
  }

  Bytes newKeyInFirstRegion() {
    return utf8("a/").concat(newKey());
  }

  Session session() {
    Session session = kv.leases().session(3600);
    opened.push(() -> session.end().join());
    return session;
  }

  <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  /** Closes what a workload has opened. */
  void closeResources() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}

package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.BulkImport;
import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.LeaseListing;
import io.quorate.client.call.Priority;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Background work and slow transactions beside a client that writes one key without a pause. */
class BusyClientIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Bytes HOT = utf8("hot");
  private static final int KEYS = 500;
  private static final Bytes VALUE = Bytes.wrap(new byte[200]);
  private static final AtomicBoolean STOPPED = new AtomicBoolean();

  private static EmbeddedCluster cluster;
  private static QuorateClient client;
  private static CompletableFuture<Void> writer;

  private final AtomicInteger rounds = new AtomicInteger();

  @TempDir
  Path directory;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).start();
    client = QuorateClient.open(
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10)));
    writer = CompletableFuture.runAsync(
        () -> {
          while (!STOPPED.get()) {
            client.add(HOT, 1).join();
          }
        },
        task -> DaemonThreads.unstarted(task, "writer").start());
  }

  @AfterAll
  static void stop() {
    STOPPED.set(true);
    try {
      assertThat(writer).succeedsWithin(TIMEOUT);
    } finally {
      client.close();
      cluster.close();
    }
  }

  private KeyRange importNewKeys() throws Exception {
    String prefix = "import/" + rounds.incrementAndGet() + "/" + directory.getFileName() + "/";
    try (BulkImport load = BulkImport.open(client, directory)) {
      for (int i = 0; i < KEYS; i++) {
        load.add(utf8(prefix + i), VALUE);
      }
      assertThat(load.run(BulkImport.Options.DEFAULT, progress -> {})).isEqualTo(KEYS);
    }
    return KeyRange.prefix(utf8(prefix));
  }

  // The next two tests repeat their work, since a starved machine can leave the store without
  // requests for a moment, or let them wait.

  @Test
  void anImportIsDividedIntoSmallEntries() {
    await().atMost(TIMEOUT).untilAsserted(() -> {
      List<KeyValue> imported = client.range(importNewKeys()).join().kvs();
      assertThat(imported).hasSize(KEYS);
      assertThat(imported.stream().map(KeyValue::modRevision).distinct()).hasSize(8);
    });
  }

  @Test
  void aBackupReadsWholePagesWhileNoRequestWaits() throws Exception {
    KeyRange range = importNewKeys();
    await().atMost(TIMEOUT).untilAsserted(() -> {
      PageReader pages = client.pages(range, RangeOptions.DEFAULT);
      List<Integer> sizes = new ArrayList<>();
      for (var page = pages.next(Priority.BACKGROUND).join();
          page.isPresent();
          page = pages.next(Priority.BACKGROUND).join()) {
        sizes.add(page.get().kvs().size());
      }
      assertThat(sizes).containsExactly(KEYS);
    });
  }

  @Test
  void aBacklogOfExpiredLeasesEnds() {
    CompletableFuture.allOf(IntStream.range(0, 200)
            .mapToObj(i -> client.leases().grant(2))
            .toArray(CompletableFuture<?>[]::new))
        .join();

    await()
        .atMost(TIMEOUT)
        .until(() -> LeaseListing.read(client.leases(), client.snapshot().join().revision())
            .join()
            .isEmpty());
  }

  @Test
  void aFunctionWithinItsReservationCommits() {
    Executor slowly = CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS);

    var committed = client.transact(transaction -> transaction
        .get(HOT)
        .thenApplyAsync(
            read -> {
              transaction.put(utf8("copy"), read.map(KeyValue::value).orElse(Bytes.EMPTY));
              return read;
            },
            slowly));

    assertThat(committed).succeedsWithin(TIMEOUT);
  }

  /** Each run of the function waits for a put of the key that it has read. */
  @Test
  void aSlowFunctionFailsAndDelaysNoWriter() {
    Bytes key = utf8("slow/read");
    Duration timeout = Duration.ofMillis(3L * Protocol.MAX_RESERVATION_MILLIS);
    Executor slowly = CompletableFuture.delayedExecutor(
        Protocol.MAX_RESERVATION_MILLIS + 100, TimeUnit.MILLISECONDS);
    assertThatThrownBy(() -> client
            .blocking()
            .transact(
                transaction -> {
                  transaction.put(
                      utf8("sum"),
                      utf8(Integer.toString(
                          transaction.range(KeyRange.prefix(utf8("slow/"))).size())));
                  return client
                      .put(key, VALUE)
                      .thenApplyAsync(put -> put, slowly)
                      .join();
                },
                timeout))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("make the function faster");
    assertThat(client.blocking().get(utf8("sum"))).isEmpty();
  }
}

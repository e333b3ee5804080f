package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Transactions that append to a log in one region, and count its entries in another. */
class SharedUpdatesIT {
  private static final Bytes COUNTER = utf8("usage/entries");
  private static final Bytes LOG = utf8("log/");
  private static final int WRITERS = 32;
  private static final int EACH = 25;

  @Test
  void everyRevisionShowsACountThatMatchesTheLog() {
    AtomicInteger shared = new AtomicInteger();
    AtomicBoolean dies = new AtomicBoolean();
    try (EmbeddedCluster cluster =
            EmbeddedCluster.builder().stores(1).splitKeys("objects/", "usage/").start();
        QuorateClient writer = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
            .withTimeouts(Duration.ofMinutes(1), Duration.ofSeconds(10))
            .withTransactions(TransactionLimits.defaults().withLockTtl(Duration.ofSeconds(2)))
            .withCommitSteps(step -> {
              shared.addAndGet(sharesALock(step) ? 1 : 0);
              return !(step instanceof CommitStep.CommitPrimary && dies.getAndSet(false));
            }))) {
      QuorateClient client = cluster.client();
      long first = client.put(COUNTER, utf8("0")).join().revision();
      Queue<WatchEvent> events = new ConcurrentLinkedQueue<>();
      try (var _ = client.watch(
          KeyRange.single(COUNTER),
          WatchOptions.DEFAULT.from(first + 1),
          update -> events.addAll(update.events()))) {
        CompletableFuture<Void> written = CompletableFuture.allOf(IntStream.range(0, WRITERS)
            .mapToObj(_ -> write(writer, EACH))
            .toArray(CompletableFuture[]::new));
        // The updates behind an abandoned lock wait until it is rolled back.
        await().atMost(Duration.ofMinutes(1)).until(() -> shared.get() > 2 * WRITERS);
        dies.set(true);
        do {
          assertThat(client
                  .blocking()
                  .transact(tx -> number(tx.get(COUNTER).orElseThrow())
                      - tx.range(KeyRange.prefix(LOG)).size())
                  .value())
              .isZero();
        } while (!written.isDone());

        List<KeyValue> log =
            client.range(KeyRange.prefix(LOG), RangeOptions.DEFAULT).join().kvs();
        assertThat(log).hasSizeGreaterThanOrEqualTo(WRITERS * EACH - 1);
        await().atMost(Duration.ofMinutes(1)).until(() -> events.size() >= log.size());
        assertThat(events.stream().map(WatchEvent::revision))
            .containsExactlyElementsOf(log.stream().map(KeyValue::modRevision).toList());
        assertThat(events.stream().map(event -> number(event.kv())))
            .containsExactlyElementsOf(
                LongStream.rangeClosed(1, log.size()).boxed().toList());
      }
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> client.locks(KeyRange.ALL, 1).join().isEmpty());
    }
  }

  private static boolean sharesALock(CommitStep step) {
    return step instanceof CommitStep.Prewrite prewrite
        && prewrite.part().writes().stream().anyMatch(write -> write.shared());
  }

  private static long number(KeyValue counter) {
    return Long.parseLong(counter.value().toUtf8());
  }

  private static CompletableFuture<Void> write(QuorateClient client, int times) {
    return times == 0
        ? CompletableFuture.allOf()
        : client
            .transact(tx -> {
              tx.add(COUNTER, 1);
              tx.append(LOG, Bytes.EMPTY);
              return CompletableFuture.completedFuture(times);
            })
            .handle((done, failure) -> times - 1)
            .thenCompose(left -> write(client, left));
  }
}

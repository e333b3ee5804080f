package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs concurrent transactions that share a counter and a log, in a namespace. */
class HotKeysIT {
  private static final int AT_ONCE = 8;

  private final AtomicInteger wideLastAgents = new AtomicInteger();

  @Test
  void counterAndLogAgreeWithoutLocks() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      cluster.client().namespaces().create("shop").join();
      ClientConfig config = ClientConfig.builder(cluster.pdAddresses())
          .requestTimeout(Duration.ofSeconds(60))
          .commitSteps(this::count)
          .build();
      try (QuorateClient shop = QuorateClient.open(config, "shop")) {
        List<TxnResult> orders = new ArrayList<>();
        for (int round = 0; round < 50 && wideLastAgents.get() < 3 * AT_ONCE; round++) {
          IntStream.range(orders.size(), orders.size() + AT_ONCE)
              .mapToObj(number -> order(shop, number))
              .toList()
              .forEach(order -> orders.add(order.join()));
        }
        assertThat(wideLastAgents).hasValueGreaterThanOrEqualTo(3 * AT_ONCE);
        orders.sort(Comparator.comparingLong(TxnResult::revision));
        assertThat(orders.stream().map(order -> order.number(1)))
            .isEqualTo(LongStream.rangeClosed(1, orders.size()).boxed().toList());
        assertThat(shop.blocking().range(KeyRange.prefix(utf8("log/"))).kvs())
            .extracting(KeyValue::modRevision)
            .isEqualTo(orders.stream().map(TxnResult::revision).toList());
      }
    }
  }

  /** Every second order has no key of its own, and so locks nothing. */
  private static CompletableFuture<TxnResult> order(QuorateClient shop, int number) {
    TxnOp append = TxnOp.append(utf8("log/"), utf8("ordered"));
    TxnOp add = TxnOp.add(utf8("count"), 1);
    return number % 2 == 0
        ? shop.txn().then(append, add).commit()
        : shop.txn()
            .then(append, add, TxnOp.put(utf8("order/" + number), utf8("new")))
            .commit();
  }

  private boolean count(CommitStep step) {
    if (step instanceof CommitStep.CommitPrimary commit
        && commit.revision() == 0
        && commit.part().writes().size() == 2) {
      wideLastAgents.incrementAndGet();
    }
    return true;
  }
}

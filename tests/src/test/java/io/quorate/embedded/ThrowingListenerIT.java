package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A listener that throws an {@link Error} ends its subscription with that error, as it does with an
 * exception.
 */
class ThrowingListenerIT {
  private static EmbeddedCluster cluster;

  private final Error error = new NoClassDefFoundError("a class of the application");

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).start();
    cluster.client().blocking().put(Bytes.utf8("key"), Bytes.EMPTY);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void watchEnds() {
    try (Watch watch = cluster
        .client()
        .watch(KeyRange.ALL, WatchOptions.DEFAULT.from(1), update -> {
          throw error;
        })) {
      assertFailsWithTheError(watch.done());
    }
  }

  @Test
  void cacheDoesNotOpen() {
    assertFailsWithTheError(
        CachedPrefix.open(cluster.client(), KeyRange.ALL, CachedPrefix.Limits.DEFAULT, view -> {
          throw error;
        }));
  }

  @Test
  void streamOfKeysEnds() {
    CompletableFuture<Void> done = new CompletableFuture<>();

    cluster.client().stream(KeyRange.ALL, RangeOptions.DEFAULT)
        .subscribe(new Flow.Subscriber<KeyValue>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
          }

          @Override
          public void onNext(KeyValue kv) {
            throw error;
          }

          @Override
          public void onError(Throwable failure) {
            done.completeExceptionally(failure);
          }

          @Override
          public void onComplete() {
            done.complete(null);
          }
        });

    assertFailsWithTheError(done);
  }

  private void assertFailsWithTheError(CompletableFuture<?> future) {
    assertThat(future)
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .havingRootCause()
        .isSameAs(error);
  }
}

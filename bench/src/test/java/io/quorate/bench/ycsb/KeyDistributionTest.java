package io.quorate.bench.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.concurrent.Futures;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyDistributionTest {
  private static final int OPERATIONS = 20_000;

  /** Workload E, with updates in place of its scans. */
  @ParameterizedTest
  @ValueSource(ints = {30, 300, 600})
  void theHottestRecordHasItsShareWhateverTheDuration(int seconds) {
    Map<String, Integer> puts = new HashMap<>();
    AsyncStore store = (AsyncStore) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {AsyncStore.class}, (_, _, arguments) -> {
          puts.merge(new String((byte[]) arguments[0], UTF_8), 1, Integer::sum);
          return CompletableFuture.completedFuture(true);
        });
    YcsbSettings settings = YcsbSettingsTest.parse(
        "--workload=e",
        "-p=scanproportion=0",
        "-p=updateproportion=0.95",
        "--operations=0",
        "--seconds=" + seconds);
    AsyncWorkload workload =
        new AsyncWorkload(store, new Phase(Phase.Kind.RUN, settings, 0).properties());

    for (int i = 0; i < OPERATIONS; i++) {
      Futures.ignore(workload.next().response());
    }

    assertThat(100.0 * Collections.max(puts.values()) / OPERATIONS).isBetween(3.0, 5.0);
  }
}

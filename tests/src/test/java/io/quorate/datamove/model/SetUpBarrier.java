package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.model.KeyRange;
import java.time.Duration;

/**
 * Keeps the idempotency keys of a run's first writes from expiring. With a short retention, such a
 * write would end as unknown whenever its first attempt times out. Blocks.
 */
final class SetUpBarrier {
  private SetUpBarrier() {}

  /** Creates a GC barrier at the newest revision of the client's namespace. */
  static void hold(QuorateClient client, String name) {
    long revision =
        client.placement().history().hold(name, "model", 0, Duration.ofHours(1)).join();
    // A write names the newest revision that its client has seen, which must not be older.
    assertThat(client.blocking().range(KeyRange.ALL).revision()).isGreaterThanOrEqualTo(revision);
  }
}

package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Map;

/** Checks that a region responds to a linearizable read. Blocks for 2 s at most. Stateless. */
final class HealthProbe {
  static final String FAILURE = "the cluster did not answer a read";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Need not exist. */
  private static final Bytes KEY = Bytes.utf8("health");

  private HealthProbe() {}

  /** Returns the details of a healthy cluster, and throws for any other. */
  static Map<String, String> check(QuorateClient client) {
    try {
      client.blocking().get(KEY, TIMEOUT);
      return Map.of();
    } catch (RefusedException e) {
      // A user who may not read this key has a response, too.
      return Map.of("refused", e.code().name());
    }
  }
}

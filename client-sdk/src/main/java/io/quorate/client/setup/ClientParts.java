package io.quorate.client.setup;

import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.placement.AuthClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.SystemTokens;
import io.quorate.client.placement.UserTokens;
import io.quorate.client.transport.CallTokens;
import java.time.Duration;

/** Derives the settings of a client's components from its configuration. Stateless. */
public final class ClientParts {
  private static final Duration PLACEMENT_ATTEMPT_MIN = Duration.ofSeconds(1);

  private ClientParts() {}

  public static CallTokens tokens(Credentials proof, AuthClient auth) {
    if (proof instanceof Credentials.User user) {
      return new UserTokens(auth, user.name(), user.password(), System::nanoTime);
    }
    return new SystemTokens(((Credentials.Member) proof).key());
  }

  /**
   * The PD client gets a shorter timeout than a request, so that a request can still report why it
   * failed.
   */
  public static PlacementClientConfig placementConfig(ClientConfig config, long clientId) {
    Duration request = config.requestTimeout().multipliedBy(9).dividedBy(10);
    Duration attempt = config.attemptTimeout().compareTo(PLACEMENT_ATTEMPT_MIN) < 0
        ? PLACEMENT_ATTEMPT_MIN
        : config.attemptTimeout();
    return PlacementClientConfig.defaults(config.placement(), clientId)
        .withClusterId(config.clusterId())
        .withTimeouts(request, attempt)
        .withTracer(config.tracer());
  }
}

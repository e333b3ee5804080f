package io.quorate.spring;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the client.
 *
 * @param placement addresses of the placement drivers, HOST:PORT,HOST:PORT or a list; without them
 *     there is no client
 * @param user name of the user, if the cluster has authentication enabled
 * @param password of the user
 * @param requestTimeout deadline of a request, including all attempts
 * @param attemptTimeout time after which a read is sent to another replica
 * @param tls how connections are secured
 * @param lock how locks and elections work
 */
@ConfigurationProperties("quorate")
public record QuorateProperties(
    @Nullable String placement,
    @Nullable String user,
    @Nullable String password,
    @DefaultValue("10s") Duration requestTimeout,
    @DefaultValue("1500ms") Duration attemptTimeout,
    @DefaultValue Tls tls,
    @DefaultValue Lock lock) {
  /** Omits the password, since applications log their properties. */
  @Override
  public String toString() {
    return "QuorateProperties[placement=" + placement + ", user=" + user + ", requestTimeout="
        + requestTimeout + ", attemptTimeout=" + attemptTimeout + ", tls=" + tls + ", lock=" + lock
        + "]";
  }

  /**
   * TLS of the connections.
   *
   * @param enabled whether connections use TLS; if it is not set, they do when a file is named
   * @param trustedCertificates PEM file of the trusted authorities; default: those of the JVM
   * @param certificate PEM file of the client's certificate chain
   * @param privateKey PEM file of the client's private key
   */
  public record Tls(
      @DefaultValue("false") boolean enabled,
      @Nullable Path trustedCertificates,
      @Nullable Path certificate,
      @Nullable Path privateKey) {}

  /**
   * Locks and elections.
   *
   * @param prefix prefix of their keys
   * @param ttl time after which the locks of a failed process are released
   */
  public record Lock(
      @DefaultValue("spring/") String prefix,
      @DefaultValue("10s") Duration ttl) {}
}

package io.quorate.cli.option;

import io.quorate.cli.text.Quantities;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.client.transport.TransportConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * How a command connects to its cluster: address, user, namespace, timeout and TLS. All client
 * commands and benchmarks connect through this class. Filled in by picocli.
 */
public final class ConnectionOptions {
  /** The default address of a separate placement driver, which {@code dev} has too. */
  public static final String DEFAULT_PD = "127.0.0.1:2381";

  /** Names of the options as properties. */
  public static final String PD = "quorate.pd";

  private static final String TIMEOUT = "quorate.timeout";
  private static final String USER = "quorate.user";

  /** The one property that {@link #properties} can lack. */
  public static final String NAMESPACE = "quorate.namespace";

  private static final String DEFAULT_TIMEOUT = "10s";

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT,…",
      defaultValue = "${env:QUORATE_PD}",
      description = LocalAddress.DESCRIPTION)
  private @Nullable String pd;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = DEFAULT_TIMEOUT,
      description = "Timeout of the whole request. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Quantities.duration(DEFAULT_TIMEOUT);

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      defaultValue = "${env:QUORATE_USER:-}",
      description =
          "User name, if authentication is enabled. Without a password, QUORATE_PASSWORD is used, else the command prompts for it. Default: QUORATE_USER.")
  private String user = "";

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      defaultValue = "${env:QUORATE_NAMESPACE}",
      converter = NamespaceName.class,
      description =
          "Namespace, for root of 'default'. Its own users select it by --user NAMESPACE/NAME. Default: QUORATE_NAMESPACE.")
  private @Nullable String namespace;

  @Mixin
  private ClientTlsOptions tls = new ClientTlsOptions();

  /**
   * Reads the options from properties such as {@code quorate.pd}. A missing property is taken from
   * its environment variable, as for a command.
   */
  public static ConnectionOptions of(Properties from) {
    ConnectionOptions options = new ConnectionOptions();
    options.pd = property(from, PD, "QUORATE_PD", DEFAULT_PD);
    options.timeout = Quantities.duration(from.getProperty(TIMEOUT, DEFAULT_TIMEOUT));
    options.user = property(from, USER, "QUORATE_USER", "");
    options.namespace = Optional.ofNullable(
            from.getProperty(NAMESPACE, System.getenv("QUORATE_NAMESPACE")))
        .map(new NamespaceName()::convert)
        .orElse(null);
    options.tls = ClientTlsOptions.of(from);
    return options;
  }

  static String property(Properties from, String name, String variable, String otherwise) {
    return from.getProperty(name, System.getenv().getOrDefault(variable, otherwise));
  }

  /** Returns the properties for {@link #of}. They contain the password. */
  public Map<String, String> properties() {
    Map<String, String> properties = new HashMap<>(tls.properties());
    // YCSB starts a cluster of its own rather than fill a server that the user has not named.
    String named = pd == null ? DEFAULT_PD : pd;
    properties.putAll(Map.of(PD, named, TIMEOUT, timeout.toMillis() + "ms", USER, login()));
    Optional.ofNullable(namespace).ifPresent(name -> properties.put(NAMESPACE, name));
    return properties;
  }

  /** Returns the addresses of the cluster. Waits for a local one if none is named. */
  public synchronized String pd() {
    if (pd == null) {
      pd = LocalClusterWait.address(timeout);
    }
    return pd;
  }

  public Duration timeout() {
    return timeout;
  }

  /** Returns the selected namespace; empty if it is that of the user. */
  public String namespace() {
    return Objects.requireNonNullElse(namespace, "");
  }

  /** Returns {@code NAME:PASSWORD}, or an empty text without a user. Prompts at most once. */
  public synchronized String login() {
    if (!user.isEmpty()) {
      user = Passwords.name(user) + ":" + Passwords.of(user, Passwords.Source.USER);
    }
    return user;
  }

  public TransportConfig transport() {
    return tls.transport();
  }

  /** Opens a client of the selected namespace. The caller closes it. */
  public QuorateClient open() {
    return open(UnaryOperator.identity());
  }

  /** Same as {@link #open()} with a changed configuration. */
  public QuorateClient open(UnaryOperator<ClientConfig> change) {
    return QuorateClient.open(change.apply(config(pd(), login())), namespace());
  }

  /** Opens a client of any cluster, with the timeout and the certificates of these options. */
  QuorateClient open(String pd, String user, String namespace) {
    return QuorateClient.open(config(pd, user), namespace);
  }

  /** @param user without a password only for another cluster, since {@link #login} adds it */
  private ClientConfig config(String pd, String user) {
    TransportConfig transport = transport();
    if (transport.tls().isEmpty() && pd.contains("https://")) {
      throw new IllegalArgumentException("'" + pd + "' requires TLS: set --cacert");
    }
    ClientConfig anonymous = ClientConfig.of(pd.replace("https://", ""))
        .withTimeouts(timeout, timeout.dividedBy(4))
        .withTransport(transport);
    return user.isEmpty()
        ? anonymous
        : anonymous.withCredentials(
            Credentials.user(Passwords.name(user), Passwords.of(user, Passwords.Source.TO_USER)));
  }
}

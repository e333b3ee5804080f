package io.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.client.transport.TlsConfig;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/** A {@link QuorateClient} that counts its requests in the application's meter registry. */
@AutoConfiguration(
    afterName = {
      "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
      "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
      "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration"
    })
@EnableConfigurationProperties(QuorateProperties.class)
@Conditional(PlacementCondition.class)
public class QuorateAutoConfiguration implements EnvironmentAware {
  /**
   * Whether {@code quorate.tls.enabled} is set to false. The properties cannot tell this from its
   * absence.
   */
  private boolean tlsDisabled;

  /** The addresses if they are given as a list, which the properties cannot hold. */
  private @Nullable String listedPlacement;

  /** {@code quorate.namespace}, which the released record of properties cannot gain. */
  private String namespace = "";

  @Override
  public void setEnvironment(Environment environment) {
    tlsDisabled =
        !Binder.get(environment).bind("quorate.tls.enabled", Boolean.class).orElse(true);
    namespace = Binder.get(environment).bind("quorate.namespace", String.class).orElse("");
    listedPlacement = PlacementCondition.addresses(environment).orElse(null);
  }
  /** Connects with the first request, or at once to find a namespace. */
  @Bean(destroyMethod = "close")
  @ConditionalOnMissingBean
  public QuorateClient quorateClient(
      QuorateProperties properties,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<ClientConfigCustomizer> customizers) {
    ClientConfig config = config(properties);
    MeterRegistry registry = meters.getIfUnique();
    if (registry != null) {
      config = config.withMetrics(registry);
    }
    for (ClientConfigCustomizer customizer : customizers.orderedStream().toList()) {
      config = customizer.apply(config);
    }
    return QuorateClient.open(config, namespace);
  }

  private ClientConfig config(QuorateProperties properties) {
    String placement = properties.placement() == null ? listedPlacement : properties.placement();
    if (placement == null) {
      throw new IllegalArgumentException(
          "quorate.placement is missing: set it to the addresses of the placement drivers");
    }
    ClientConfig config = ClientConfig.of(placement)
        .withTimeouts(properties.requestTimeout(), properties.attemptTimeout());
    String user = properties.user();
    if (user != null) {
      String password = properties.password();
      config = config.withCredentials(new Credentials.User(user, password == null ? "" : password));
    }
    QuorateProperties.Tls tls = properties.tls();
    boolean hasFiles =
        tls.trustedCertificates() != null || tls.certificate() != null || tls.privateKey() != null;
    return tls.enabled() || (hasFiles && !tlsDisabled)
        ? config.withTransport(config.transport().withTls(tlsConfig(tls)))
        : config;
  }

  private static TlsConfig tlsConfig(QuorateProperties.Tls tls) {
    if (tls.certificate() == null || tls.privateKey() == null) {
      if (tls.certificate() != null || tls.privateKey() != null) {
        throw new IllegalArgumentException(
            "quorate.tls.certificate and quorate.tls.private-key belong together: set both or none");
      }
      return new TlsConfig(Optional.ofNullable(tls.trustedCertificates()), Optional.empty());
    }
    return new TlsConfig(
        Optional.ofNullable(tls.trustedCertificates()),
        Optional.of(new TlsConfig.Identity(tls.certificate(), tls.privateKey())));
  }
}

package io.quorate.client.transport;

import io.quorate.api.Internal;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restricts TLS connections: their versions and cipher suites, and the certificates of the other
 * side. Takes etcd's names. Immutable.
 *
 * @hidden
 */
@Internal
public final class TlsPolicy {
  private static final String TLS_1_2 = "TLSv1.2";
  private static final String TLS_1_3 = "TLSv1.3";
  private static final TlsPolicy DEFAULTS = builder().build();

  private final List<String> protocols;
  private final List<String> cipherSuites;
  private final List<Path> revocationLists;
  private final List<Path> revokedSerials;
  private final Set<String> allowedCommonNames;
  private final Set<String> allowedHosts;
  private final boolean checksAddress;

  private TlsPolicy(Builder builder) {
    boolean restricted = !builder.cipherSuites.isEmpty();
    List<String> ofTls12 = CipherSuites.ofTls12(builder.cipherSuites);
    if (builder.min.compareTo(builder.max) > 0) {
      throw new IllegalArgumentException("--tls-min-version is greater than --tls-max-version");
    }
    if (restricted && builder.min.equals(TLS_1_3)) {
      throw new IllegalArgumentException(
          "cipher suites cannot be configured when only TLS1.3 is enabled: remove --cipher-suites");
    }
    boolean tls12 = builder.min.equals(TLS_1_2) && !(restricted && ofTls12.isEmpty());
    boolean tls13 = builder.max.equals(TLS_1_3);
    if (!tls12 && !tls13) {
      throw new IllegalArgumentException(
          "--cipher-suites contains no supported suite of TLS1.2: add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, for example");
    }
    this.protocols =
        tls12 && tls13 ? List.of(TLS_1_3, TLS_1_2) : List.of(tls12 ? TLS_1_2 : TLS_1_3);
    this.cipherSuites = ofTls12.isEmpty() ? List.of() : CipherSuites.withTls13(ofTls12);
    this.revocationLists = builder.revocationLists;
    this.revokedSerials = builder.revokedSerials;
    this.allowedCommonNames = builder.allowedCommonNames;
    this.allowedHosts = builder.allowedHosts;
    this.checksAddress = builder.checksAddress;
  }

  /**
   * Returns the policy that allows TLS 1.2 and 1.3, the default suites, and every trusted
   * certificate.
   */
  public static TlsPolicy defaults() {
    return DEFAULTS;
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Returns the enabled versions by their names in the JDK. */
  public List<String> protocols() {
    return protocols;
  }

  /**
   * Returns the enabled suites of both versions by their standard names; empty: the provider's
   * defaults.
   */
  public Optional<List<String>> cipherSuites() {
    return cipherSuites.isEmpty() ? Optional.empty() : Optional.of(cipherSuites);
  }

  List<Path> revocationLists() {
    return revocationLists;
  }

  Set<String> allowedCommonNames() {
    return allowedCommonNames;
  }

  List<Path> revokedSerials() {
    return revokedSerials;
  }

  List<Path> revocationFiles() {
    return Stream.concat(revokedSerials.stream(), revocationLists.stream()).toList();
  }

  Set<String> allowedHosts() {
    return allowedHosts;
  }

  boolean checksAddress() {
    return checksAddress;
  }

  boolean restrictsCertificates() {
    return !revocationFiles().isEmpty() || !allowedCommonNames.isEmpty() || !allowedHosts.isEmpty();
  }

  private List<Object> settings() {
    return List.of(
        protocols,
        cipherSuites,
        revocationLists,
        revokedSerials,
        allowedCommonNames,
        allowedHosts,
        checksAddress);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TlsPolicy policy && settings().equals(policy.settings());
  }

  @Override
  public int hashCode() {
    return settings().hashCode();
  }

  /** Collects the settings. Not thread-safe. */
  public static final class Builder {
    private String min = TLS_1_2;
    private String max = TLS_1_3;
    private List<String> cipherSuites = List.of();
    private List<Path> revocationLists = List.of();
    private List<Path> revokedSerials = List.of();
    private Set<String> allowedCommonNames = Set.of();
    private Set<String> allowedHosts = Set.of();
    private boolean checksAddress;

    private Builder() {}

    /** Sets the lowest version: {@code TLS1.2}, {@code TLS1.3}, or empty for TLS 1.2. */
    public Builder minVersion(String version) {
      min = protocol("--tls-min-version", version, TLS_1_2);
      return this;
    }

    /** Sets the highest version: {@code TLS1.2}, {@code TLS1.3}, or empty for TLS 1.3. */
    public Builder maxVersion(String version) {
      max = protocol("--tls-max-version", version, TLS_1_3);
      return this;
    }

    /**
     * Sets the suites of TLS 1.2; empty: the defaults. The suites of TLS 1.3 are always enabled.
     */
    public Builder cipherSuites(Collection<String> names) {
      cipherSuites = withoutBlanks(names);
      return this;
    }

    /**
     * Sets files with certificate revocation lists, in PEM or DER. They are read again after each
     * change.
     */
    public Builder revocationLists(Collection<Path> files) {
      revocationLists = List.copyOf(files);
      return this;
    }

    /**
     * Like {@link #revocationLists}, but a listed serial number is refused whatever its issuer is,
     * as in etcd.
     */
    public Builder revokedSerials(Collection<Path> files) {
      revokedSerials = List.copyOf(files);
      return this;
    }

    /**
     * Sets the names and IP addresses for one of which the other side's certificate must be valid;
     * empty: any.
     */
    public Builder allowedHosts(Collection<String> hosts) {
      allowedHosts = Set.copyOf(withoutBlanks(hosts));
      return this;
    }

    /**
     * Sets whether a caller must come from one of the hosts in its certificate, if that lists any.
     */
    public Builder checksAddress(boolean checking) {
      checksAddress = checking;
      return this;
    }

    /** Sets the common names of which the other side's certificate must have one; empty: any. */
    public Builder allowedCommonNames(Collection<String> names) {
      allowedCommonNames = Set.copyOf(withoutBlanks(names));
      return this;
    }

    /**
     * Returns the policy.
     *
     * @throws IllegalArgumentException if a suite is unknown, or the settings allow no connection
     */
    public TlsPolicy build() {
      return new TlsPolicy(this);
    }

    private static List<String> withoutBlanks(Collection<String> names) {
      return names.stream().map(String::strip).filter(name -> !name.isEmpty()).toList();
    }

    private static String protocol(String option, String version, String byDefault) {
      return switch (version) {
        case "" -> byDefault;
        case "TLS1.2" -> TLS_1_2;
        case "TLS1.3" -> TLS_1_3;
        default ->
          throw new IllegalArgumentException(
              option + " must be TLS1.2 or TLS1.3, not '" + version + "'");
      };
    }
  }
}

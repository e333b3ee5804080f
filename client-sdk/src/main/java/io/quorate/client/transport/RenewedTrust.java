package io.quorate.client.transport;

import io.grpc.util.AdvancedTlsX509TrustManager;
import io.quorate.client.transport.CertificateChains.Purpose;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trust manager for the authorities in a file. Checks the file when connections start, so that a
 * changed list needs no restart. Existing connections stay open. Server names are verified as
 * usual. Owned by its credentials. Thread-safe.
 */
final class RenewedTrust extends X509ExtendedTrustManager {
  private final Optional<Path> file;
  private final Optional<Path> alsoTrusted;
  private final AdvancedTlsX509TrustManager current;
  private final AdvancedTlsX509TrustManager withoutName;
  private final RenewedFiles renewed;
  private final Optional<CertificateRestrictions> restrictions;
  private volatile List<X509Certificate> trusted = List.of();

  /**
   * Reads the files.
   *
   * @param file absent: the authorities of the JVM
   * @param alsoTrusted file whose authorities count, too, if the first file contains none of them
   * @param policy may refuse certificates of these authorities
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  RenewedTrust(Optional<Path> file, Optional<Path> alsoTrusted, TlsPolicy policy) {
    this.file = file;
    this.alsoTrusted = alsoTrusted;
    try {
      this.current = AdvancedTlsX509TrustManager.newBuilder().build();
      this.withoutName = AdvancedTlsX509TrustManager.newBuilder()
          .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_ONLY_VERIFICATION)
          .build();
      this.renewed = new RenewedFiles(
          Stream.concat(file.stream(), alsoTrusted.stream()).toList(),
          System::nanoTime,
          this::read);
    } catch (IOException unreadable) {
      throw TlsConfig.unreadable(unreadable);
    } catch (GeneralSecurityException | RuntimeException unusable) {
      throw TlsConfig.unusable(
          file.map(path -> "authorities " + path).orElse("the JVM's authorities"), unusable);
    }
    this.restrictions = policy.restrictsCertificates()
        ? Optional.of(new CertificateRestrictions(policy))
        : Optional.empty();
  }

  /** Same, without restrictions. */
  RenewedTrust(Optional<Path> file, Optional<Path> alsoTrusted) {
    this(file, alsoTrusted, TlsPolicy.defaults());
  }

  private static List<X509Certificate> authoritiesOfJvm() throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    return List.of(((X509ExtendedTrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
  }

  private void read() throws IOException, GeneralSecurityException {
    List<X509Certificate> authorities =
        new ArrayList<>(file.isPresent() ? PemFiles.certificates(file.get()) : authoritiesOfJvm());
    if (file.isPresent() && alsoTrusted.isPresent()) {
      List<X509Certificate> others = PemFiles.certificates(alsoTrusted.get());
      if (Collections.disjoint(authorities, others)) {
        authorities.addAll(others);
      }
    }
    current.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
    withoutName.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
    trusted = List.copyOf(authorities);
  }

  List<X509Certificate> authorities() {
    return trusted;
  }

  private void verify(X509Certificate[] chain, Purpose purpose) throws CertificateException {
    CertificateChains.verify(List.of(chain), trusted, purpose, Instant.now());
    if (restrictions.isPresent()) {
      restrictions.get().requireAllowed(chain);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    renewed.check();
    String host = engine == null ? null : engine.getPeerHost();
    if (host != null && host.contains("_")) {
      // The JDK refuses such a name, whatever the certificate contains.
      requireName(chain[0], host);
      withoutName.checkServerTrusted(chain, authType, engine);
    } else {
      current.checkServerTrusted(chain, authType, engine);
    }
    verify(chain, Purpose.SERVER);
  }

  private static void requireName(X509Certificate certificate, String host)
      throws CertificateException {
    if (!CertificateHosts.of(certificate).names().contains(host.toLowerCase(Locale.ROOT))) {
      throw new CertificateException("No subject alternative DNS name matching " + host + " found");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    renewed.check();
    current.checkServerTrusted(chain, authType, socket);
    verify(chain, Purpose.SERVER);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    renewed.check();
    verify(chain, Purpose.CLIENT);
  }

  /** Always fails, since the name cannot be verified without the connection. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    current.checkServerTrusted(chain, authType);
  }

  /**
   * Returns no issuers, so that clients send any certificate they have. A server reads this list
   * only at startup, and clients would not send a certificate of an authority that was added later.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

package io.quorate.client.transport;

import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trust manager for the authorities in a file. Checks the file when connections start, so that a changed list needs no
 * restart. Existing connections stay open. Server names are verified as usual. Owned by its credentials. Thread-safe.
 */
final class RenewedTrust extends X509ExtendedTrustManager {
  /** Type of a subject alternative name (RFC 5280). */
  private static final int DNS_NAME = 2;

  private final Path file;
  private final Optional<Path> alsoTrusted;
  private final AdvancedTlsX509TrustManager current =
      AdvancedTlsX509TrustManager.newBuilder().build();
  private final AdvancedTlsX509TrustManager withoutName = AdvancedTlsX509TrustManager.newBuilder()
      .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_ONLY_VERIFICATION)
      .build();
  private final RenewedFiles renewed;

  /**
   * Reads the file.
   *
   * @param alsoTrusted file whose authorities count, too, if the first file contains none of them
   * @param nanos monotonic clock
   */
  RenewedTrust(Path file, Optional<Path> alsoTrusted, LongSupplier nanos)
      throws IOException, GeneralSecurityException {
    this.file = file;
    this.alsoTrusted = alsoTrusted;
    this.renewed = new RenewedFiles(
        Stream.concat(Stream.of(file), alsoTrusted.stream()).toList(), nanos, this::read);
  }

  private void read() throws IOException, GeneralSecurityException {
    List<X509Certificate> authorities = new ArrayList<>(PemFiles.certificates(file));
    if (alsoTrusted.isPresent()) {
      List<X509Certificate> others = PemFiles.certificates(alsoTrusted.get());
      if (Collections.disjoint(authorities, others)) {
        authorities.addAll(others);
      }
    }
    current.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
    withoutName.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    renewed.check();
    current.checkClientTrusted(chain, authType, engine);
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
  }

  private static void requireName(X509Certificate certificate, String host)
      throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    if (names == null
        || names.stream()
            .noneMatch(name -> name.get(0).equals(DNS_NAME)
                && host.equalsIgnoreCase(name.get(1).toString()))) {
      throw new CertificateException("No subject alternative DNS name matching " + host + " found");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    renewed.check();
    current.checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    renewed.check();
    current.checkServerTrusted(chain, authType, socket);
  }

  /** Always fails, since the name cannot be verified without the connection. */
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    current.checkClientTrusted(chain, authType);
  }

  /** Always fails, since the name cannot be verified without the connection. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    current.checkServerTrusted(chain, authType);
  }

  /**
   * Returns no issuers, so that clients send any certificate they have. A server reads this list only at startup, and
   * clients would not send a certificate of an authority that was added later.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

package io.quorate.client.transport;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Exports when the certificates of a process expire. Stateless.
 *
 * @hidden
 */
@Internal
public final class CertificateExpiry {
  private CertificateExpiry() {}

  /**
   * Registers a gauge for one certificate file. Each scrape reads the files, so it shows a renewal.
   */
  public static void bind(MeterRegistry registry, Path chain, Optional<Path> authorities) {
    Gauge.builder(
            "quorate.tls.certificate.expiry.timestamp", () -> epochSeconds(chain, authorities))
        .baseUnit("seconds")
        .tag("file", chain.toString())
        .description(
            "when the certificate, its chain or its authority expires; 0 if a file cannot be read")
        .register(registry);
  }

  private static long epochSeconds(Path file, Optional<Path> authorities) {
    try {
      List<X509Certificate> chain = PemFiles.certificates(file);
      List<X509Certificate> trusted =
          authorities.isPresent() ? PemFiles.certificates(authorities.get()) : List.of();
      // The file may have an authority twice, with a later end.
      OptionalLong ofAuthority = trusted.stream()
          .filter(one -> one.getSubjectX500Principal()
              .equals(chain.get(chain.size() - 1).getIssuerX500Principal()))
          .mapToLong(CertificateExpiry::end)
          .max();
      return chain.stream()
          .mapToLong(CertificateExpiry::end)
          .reduce(ofAuthority.orElse(Long.MAX_VALUE), Math::min);
    } catch (IOException | GeneralSecurityException e) {
      return 0;
    }
  }

  private static long end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().getEpochSecond();
  }
}

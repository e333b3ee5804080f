package io.quorate.client.transport;

import io.quorate.auth.CertificateNames;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses trusted certificates if they are revoked or have other names than the policy allows.
 * Owned by a {@link RenewedTrust}. Thread-safe.
 */
final class CertificateRestrictions {

  private final TlsPolicy policy;
  private final RenewedFiles renewed;
  private volatile List<X509CRL> revocations = List.of();
  private volatile Set<BigInteger> revokedSerials = Set.of();

  /**
   * Reads the revocation lists.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  CertificateRestrictions(TlsPolicy policy) {
    this.policy = policy;
    try {
      this.renewed = new RenewedFiles(policy.revocationFiles(), System::nanoTime, this::read);
    } catch (IOException unreadable) {
      throw TlsConfig.unreadable(unreadable);
    } catch (GeneralSecurityException unusable) {
      throw TlsConfig.unusable("revocation lists " + policy.revocationFiles(), unusable);
    }
  }

  private void read() throws IOException, GeneralSecurityException {
    List<X509CRL> byIssuer = lists(policy.revocationLists());
    revokedSerials = lists(policy.revokedSerials()).stream()
        .flatMap(list -> Stream.ofNullable(list.getRevokedCertificates()))
        .flatMap(Set::stream)
        .map(X509CRLEntry::getSerialNumber)
        .collect(Collectors.toUnmodifiableSet());
    revocations = byIssuer;
  }

  private static List<X509CRL> lists(List<Path> files)
      throws IOException, GeneralSecurityException {
    List<X509CRL> lists = new ArrayList<>();
    for (Path file : files) {
      lists.addAll(PemFiles.revocationLists(file));
    }
    return List.copyOf(lists);
  }

  void requireAllowed(X509Certificate[] chain) throws CertificateException {
    renewed.check();
    for (X509Certificate certificate : chain) {
      if (revokedSerials.contains(certificate.getSerialNumber())
          || revocations.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException("certificate is revoked: subject="
            + certificate.getSubjectX500Principal() + " serial="
            + certificate.getSerialNumber().toString(16));
      }
    }
    Set<String> allowedNames = policy.allowedCommonNames();
    if (!allowedNames.isEmpty()
        && CertificateNames.commonName(chain[0].getSubjectX500Principal())
            .filter(allowedNames::contains)
            .isEmpty()) {
      throw new CertificateException(
          "common name is not allowed: subject=" + chain[0].getSubjectX500Principal());
    }
    if (!policy.allowedHosts().isEmpty()
        && policy.allowedHosts().stream().noneMatch(CertificateHosts.of(chain[0])::matches)) {
      throw new CertificateException(
          "certificate is for no allowed host name: subject=" + chain[0].getSubjectX500Principal());
    }
  }
}

package io.quorate.client.transport;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Verifies certificate chains by the rules of etcd. The JDK verifies the path, but takes only the
 * name and the key of a trusted certificate, and the extended key usage of the first one. etcd
 * applies the dates and restrictions of all. Pure.
 */
final class CertificateChains {
  private static final String ANY_PURPOSE = "2.5.29.37.0";
  private static final String NAME_CONSTRAINTS = "2.5.29.30";
  private static final int KEY_CERT_SIGN = 5;

  /** A larger key lets a stranger occupy the event loop. */
  private static final int RSA_BITS_MAX = 8192;

  /** The extended key usage that a chain must permit. */
  enum Purpose {
    SERVER("1.3.6.1.5.5.7.3.1"),
    CLIENT("1.3.6.1.5.5.7.3.2");

    private final String oid;

    Purpose(String oid) {
      this.oid = oid;
    }
  }

  private CertificateChains() {}

  /**
   * Checks that the first certificate of the chain is trusted. The others may be in any order.
   *
   * @throws CertificateException with the reason if it is not
   */
  static void verify(
      List<X509Certificate> chain, List<X509Certificate> authorities, Purpose purpose, Instant now)
      throws CertificateException {
    X509Certificate leaf = chain.get(0);
    for (X509Certificate each : chain) {
      if (each.getPublicKey() instanceof RSAKey key
          && key.getModulus().bitLength() > RSA_BITS_MAX) {
        throw invalid(each, "has an RSA key of more than " + RSA_BITS_MAX + " bits");
      }
    }
    requireUsable(leaf, purpose, now);
    if (authorities.contains(leaf)) {
      return;
    }
    requireSecureSignature(leaf);
    CertificateException failure = new CertificateException("certificate '"
        + leaf.getSubjectX500Principal() + "' is not signed by a trusted authority, but by '"
        + leaf.getIssuerX500Principal() + "'");
    List<X509Certificate> candidates = new ArrayList<>(List.of(leaf));
    for (X509Certificate issuer : chain.subList(1, chain.size())) {
      try {
        requireUsable(issuer, purpose, now);
        requireSecureSignature(issuer);
        candidates.add(issuer);
      } catch (CertificateException e) {
        // The chain may contain another path.
        failure = e;
      }
    }
    for (X509Certificate authority : authorities) {
      if (candidates.stream()
          .anyMatch(
              each -> each.getIssuerX500Principal().equals(authority.getSubjectX500Principal()))) {
        try {
          requireUsable(authority, purpose, now);
          requireIssuerOf(authority, path(candidates, authority, now));
          return;
        } catch (CertPathBuilderException sameNameOtherKey) {
          // The failure stays: this authority has not signed the chain.
          failure.addSuppressed(sameNameOtherKey);
        } catch (GeneralSecurityException | IOException e) {
          failure = e instanceof CertificateException known
              ? known
              : new CertificateException(e.getMessage(), e);
        }
      }
    }
    throw failure;
  }

  /** Returns the certificates from the first candidate up to the authority, without it. */
  private static List<X509Certificate> path(
      List<X509Certificate> candidates, X509Certificate authority, Instant now)
      throws GeneralSecurityException {
    X509CertSelector leaf = new X509CertSelector();
    leaf.setCertificate(candidates.get(0));
    PKIXBuilderParameters parameters =
        new PKIXBuilderParameters(Set.of(new TrustAnchor(authority, null)), leaf);
    parameters.setDate(Date.from(now));
    parameters.setRevocationEnabled(false);
    parameters.setMaxPathLength(-1);
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(candidates)));
    List<? extends Certificate> path =
        CertPathBuilder.getInstance("PKIX").build(parameters).getCertPath().getCertificates();
    return path.stream().map(X509Certificate.class::cast).toList();
  }

  private static void requireUsable(X509Certificate certificate, Purpose purpose, Instant now)
      throws CertificateException {
    // Netty chooses the alert for the other side by the class of the exception.
    String name = "certificate '" + certificate.getSubjectX500Principal() + "' ";
    if (now.isBefore(certificate.getNotBefore().toInstant())) {
      throw new CertificateNotYetValidException(
          name + "is not valid before " + certificate.getNotBefore().toInstant());
    }
    if (now.isAfter(certificate.getNotAfter().toInstant())) {
      throw new CertificateExpiredException(
          name + "has expired at " + certificate.getNotAfter().toInstant());
    }
    List<String> purposes = certificate.getExtendedKeyUsage();
    if (purposes != null && Stream.of(purpose.oid, ANY_PURPOSE).noneMatch(purposes::contains)) {
      throw invalid(
          certificate,
          "lacks the extended key usage " + purpose.name().toLowerCase(Locale.ROOT) + "Auth");
    }
    if (certificate.hasUnsupportedCriticalExtension()) {
      throw invalid(certificate, "has an unknown critical extension");
    }
  }

  private static void requireSecureSignature(X509Certificate certificate)
      throws CertificateException {
    if (certificate.getSigAlgName().matches("(?i)(MD\\d|SHA1|SHA224)with.*")) {
      throw invalid(certificate, "has the insecure signature " + certificate.getSigAlgName());
    }
  }

  private static void requireIssuerOf(X509Certificate authority, List<X509Certificate> path)
      throws CertificateException, IOException {
    // Certificates before version 3 have no extensions.
    int intermediatesMax =
        authority.getVersion() < 3 ? Integer.MAX_VALUE : authority.getBasicConstraints();
    boolean[] usage = authority.getKeyUsage();
    if (intermediatesMax < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
      throw invalid(authority, "may not sign certificates");
    }
    if (path.size() - 1 > intermediatesMax) {
      throw invalid(authority, "allows only " + intermediatesMax + " intermediate authorities");
    }
    if (authority.getExtensionValue(NAME_CONSTRAINTS) != null) {
      for (X509Certificate issued : path) {
        requirePermittedNames(authority, issued);
      }
    }
  }

  private static void requirePermittedNames(X509Certificate authority, X509Certificate issued)
      throws CertificateException, IOException {
    X509CertSelector permitting = new X509CertSelector();
    for (List<?> name :
        Objects.requireNonNullElse(issued.getSubjectAlternativeNames(), List.<List<?>>of())) {
      int type = (Integer) name.get(0);
      if (name.get(1) instanceof String text) {
        // The JDK takes no wildcard or underscore here. Either stands for a label like any other.
        permitting.addPathToName(
            type, type == CertificateHosts.DNS_NAME ? text.replaceAll("[*_]", "0") : text);
      }
    }
    if (!permitting.match(authority)) {
      throw invalid(issued, "has a name that the constraints of its authority exclude");
    }
  }

  private static CertificateException invalid(X509Certificate certificate, String reason) {
    return new CertificateException(
        "certificate '" + certificate.getSubjectX500Principal() + "' " + reason);
  }
}

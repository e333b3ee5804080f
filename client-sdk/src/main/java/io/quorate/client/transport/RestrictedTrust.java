package io.quorate.client.transport;

import io.grpc.netty.shaded.io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import io.quorate.auth.CertificateNames;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trust manager that refuses trusted certificates if they are revoked or have another common name than the policy
 * allows. It also checks resumed sessions, whose certificate may have been revoked since their first handshake. Owned
 * by its credentials. Thread-safe.
 */
final class RestrictedTrust extends X509ExtendedTrustManager
    implements ResumableX509ExtendedTrustManager {
  private final X509ExtendedTrustManager authorities;
  private final Set<String> allowedNames;
  private final RenewedFiles renewed;
  private volatile List<X509CRL> revocations = List.of();

  private RestrictedTrust(
      X509ExtendedTrustManager authorities, TlsPolicy policy, LongSupplier nanos)
      throws IOException, GeneralSecurityException {
    this.authorities = authorities;
    this.allowedNames = policy.allowedCommonNames();
    List<Path> files = policy.revocationLists();
    this.renewed = new RenewedFiles(files, nanos, () -> read(files));
  }

  /**
   * Reads the revocation lists.
   *
   * @param nanos monotonic clock
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  static X509ExtendedTrustManager of(
      X509ExtendedTrustManager authorities, TlsPolicy policy, LongSupplier nanos) {
    try {
      return new RestrictedTrust(authorities, policy, nanos);
    } catch (IOException unreadable) {
      throw TlsConfig.unreadable(unreadable);
    } catch (GeneralSecurityException unusable) {
      throw TlsConfig.unusable("revocation lists " + policy.revocationLists(), unusable);
    }
  }

  private void read(List<Path> files) throws IOException, GeneralSecurityException {
    List<X509CRL> lists = new ArrayList<>();
    for (Path file : files) {
      lists.addAll(PemFiles.revocationLists(file));
    }
    revocations = List.copyOf(lists);
  }

  private void requireAllowed(X509Certificate[] chain) throws CertificateException {
    renewed.check();
    for (X509Certificate certificate : chain) {
      if (revocations.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException("certificate is revoked: subject="
            + certificate.getSubjectX500Principal() + " serial="
            + certificate.getSerialNumber().toString(16));
      }
    }
    if (!allowedNames.isEmpty()
        && CertificateNames.commonName(chain[0].getSubjectX500Principal())
            .filter(allowedNames::contains)
            .isEmpty()) {
      throw new CertificateException(
          "common name is not allowed: subject=" + chain[0].getSubjectX500Principal());
    }
  }

  @Override
  public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    requireAllowed(chain);
  }

  @Override
  public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine)
      throws CertificateException {
    requireAllowed(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    authorities.checkClientTrusted(chain, authType, engine);
    requireAllowed(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    authorities.checkServerTrusted(chain, authType, engine);
    requireAllowed(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    authorities.checkClientTrusted(chain, authType, socket);
    requireAllowed(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    authorities.checkServerTrusted(chain, authType, socket);
    requireAllowed(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    authorities.checkClientTrusted(chain, authType);
    requireAllowed(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    authorities.checkServerTrusted(chain, authType);
    requireAllowed(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}

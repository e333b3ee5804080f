package io.quorate.client.transport;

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
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trust manager for the authorities in a file. Checks the file when connections start, so that a
 * changed list needs no restart. Existing connections stay open. Server names are verified as by
 * etcd's client. Owned by its credentials. Thread-safe.
 */
final class RenewedTrust extends X509ExtendedTrustManager {
  private final Optional<Path> file;
  private final Optional<Path> alsoTrusted;

  private final RenewedFiles renewed;
  private final Optional<CertificateRestrictions> restrictions;
  private volatile List<X509Certificate> trusted = List.of();

  /**
   * Reads the files.
   *
   * @param file absent: the authorities of the JVM
   * @param alsoTrusted file whose authorities count, too
   * @param policy may refuse certificates of these authorities
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  RenewedTrust(Optional<Path> file, Optional<Path> alsoTrusted, TlsPolicy policy) {
    this.file = file;
    this.alsoTrusted = alsoTrusted;
    try {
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
      authorities.addAll(PemFiles.certificates(alsoTrusted.get()));
    }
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
    checkServer(chain, engine.getPeerHost());
  }

  /** Only the subject alternative names count, and a wildcard stands for one whole label. */
  private void checkServer(X509Certificate[] chain, @Nullable String host)
      throws CertificateException {
    renewed.check();
    verify(chain, Purpose.SERVER);
    CertificateHosts hosts = CertificateHosts.of(chain[0]);
    if (host == null || !hosts.matches(host)) {
      throw new CertificateException("certificate '" + chain[0].getSubjectX500Principal()
          + "' is not valid for " + host + ": its subject alternative names are "
          + Stream.concat(hosts.names().stream(), hosts.addresses().stream()).toList());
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
    checkServer(chain, ((SSLSocket) socket).getHandshakeSession().getPeerHost());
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
    checkServer(chain, null);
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

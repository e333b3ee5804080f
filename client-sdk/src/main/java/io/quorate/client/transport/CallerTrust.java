package io.quorate.client.transport;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trust manager of a port. It accepts the certificates of clients, and those of cluster processes
 * if these use the port. Thread-safe.
 */
final class CallerTrust extends X509ExtendedTrustManager {
  /** The trust managers of this package do not use it. */
  private static final String AUTH_TYPE = "UNKNOWN";

  private final Optional<X509ExtendedTrustManager> clients;
  private final Optional<X509ExtendedTrustManager> peers;

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  CallerTrust(ListenerTls tls) {
    clients = tls.demanding() ? tls.trustManager() : Optional.empty();
    peers = tls.alsoTrusted()
        .map(file ->
            new RenewedTrust(Optional.of(file), Optional.empty(), tls.peers().policy()));
  }

  /** Returns why the caller is no client; empty if it is one. */
  Optional<String> refusalAsClient(X509Certificate[] chain) {
    return clients.flatMap(trust -> refusal(trust, chain));
  }

  /** Returns why the caller is no cluster process, whatever its address is; empty if it is one. */
  Optional<String> refusalAsPeer(X509Certificate[] chain) {
    return peers.isPresent() ? refusal(peers.get(), chain) : refusalAsClient(chain);
  }

  private static Optional<String> refusal(X509ExtendedTrustManager trust, X509Certificate[] chain) {
    if (chain.length == 0) {
      return Optional.of("the caller has presented no certificate");
    }
    try {
      trust.checkClientTrusted(chain, AUTH_TYPE);
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      if (clients.isPresent()) {
        clients.get().checkClientTrusted(chain, AUTH_TYPE);
      }
    } catch (CertificateException refusal) {
      if (refusalAsPeer(chain).isPresent()) {
        throw refusal;
      }
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("a port connects to no server");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  /** Returns no issuers, for the reason that {@link RenewedTrust} gives. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

package io.quorate.auth;

import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.quorate.api.Internal;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Reads the common names of certificates. Stateless.
 *
 * @hidden
 */
@Internal
public final class CertificateNames {
  private CertificateNames() {}

  /** Returns the common name of a certificate's subject; empty if it has none. */
  public static Optional<String> commonName(java.security.Principal subject) {
    try {
      for (Rdn part : new LdapName(subject.getName()).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          return Optional.of(String.valueOf(part.getValue()));
        }
      }
      return Optional.empty();
    } catch (InvalidNameException e) {
      return Optional.empty();
    }
  }

  /** Returns the common name of a caller's certificate; empty if the caller has presented none. */
  public static Optional<String> commonName(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session == null ? Optional.empty() : commonName(session.getPeerPrincipal());
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }
}

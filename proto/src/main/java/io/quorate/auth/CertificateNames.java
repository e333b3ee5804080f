package io.quorate.auth;

import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.quorate.api.Internal;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/**
 * Reads the common names of certificates. Stateless.
 *
 * @hidden
 */
@Internal
public final class CertificateNames {
  /** The object identifier 2.5.4.3. */
  private static final ByteBuffer COMMON_NAME = ByteBuffer.wrap(new byte[] {0x55, 4, 3});

  private static final int TELETEX_STRING = 0x14;
  private static final int BMP_STRING = 0x1e;

  /** A value in DER. */
  private record Element(int tag, ByteBuffer content) {}

  private CertificateNames() {}

  /**
   * Returns the common name of a certificate's subject; empty if it has none. Of several, the last
   * one counts, as in etcd. The JDK's parser of names would reorder those in one component.
   */
  public static Optional<String> commonName(X500Principal subject) {
    String last = "";
    for (Element component :
        elements(elements(ByteBuffer.wrap(subject.getEncoded())).get(0).content())) {
      for (Element attribute : elements(component.content())) {
        List<Element> typeAndValue = elements(attribute.content());
        if (typeAndValue.get(0).content().equals(COMMON_NAME)) {
          last = text(typeAndValue.get(1));
        }
      }
    }
    return last.isEmpty() ? Optional.empty() : Optional.of(last);
  }

  /** Returns the common name of a caller's certificate; empty if the caller has presented none. */
  public static Optional<String> commonName(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null && session.getPeerPrincipal() instanceof X500Principal subject
          ? commonName(subject)
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /** The JDK has validated the encoding. */
  private static List<Element> elements(ByteBuffer der) {
    List<Element> elements = new ArrayList<>();
    while (der.hasRemaining()) {
      int tag = der.get();
      int first = der.get();
      int length = Math.max(first, 0);
      for (int i = first < 0 ? first & 0x7f : 0; i > 0; i--) {
        length = (length << Byte.SIZE) | Byte.toUnsignedInt(der.get());
      }
      elements.add(new Element(tag, der.slice(der.position(), length)));
      der.position(der.position() + length);
    }
    return elements;
  }

  private static String text(Element value) {
    Charset charset = switch (value.tag()) {
      case BMP_STRING -> StandardCharsets.UTF_16BE;
      case TELETEX_STRING -> StandardCharsets.ISO_8859_1;
      default -> StandardCharsets.UTF_8;
    };
    return charset.decode(value.content()).toString();
  }
}

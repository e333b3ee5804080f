package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.security.cert.CertificateException;
import org.junit.jupiter.api.Test;

class ConnectionHintsTest {
  private static String explain(Exception cause, boolean tls) {
    return ConnectionHints.explain(
        Status.UNAVAILABLE.withDescription("io exception").withCause(cause), tls);
  }

  @Test
  void aResetSuggestsTlsOnlyToAClientWithoutIt() {
    IOException reset = new IOException("Connection reset by peer");
    assertThat(explain(reset, false)).contains("--cacert");
    assertThat(explain(reset, true)).isEqualTo("UNAVAILABLE io exception");
  }

  @Test
  void librariesThatDoNotFitAreNamedAsTheCause() {
    Status panic = Status.INTERNAL.withCause(new NoSuchMethodError("io.grpc.internal.Example"));
    assertThat(ConnectionHints.explain(panic, false)).contains("io.grpc.internal", "grpc-bom");
  }

  @Test
  void aDefectOfTheChainIsNamed() {
    Exception defect = new CertificateException("certificate 'CN=ca' has expired");
    assertThat(explain(new IOException("handshake", defect), true)).contains("'CN=ca' has expired");
  }

  @Test
  void aRefusedConnectionHasNoHint() {
    assertThat(explain(new IOException("Connection refused"), false))
        .isEqualTo("UNAVAILABLE io exception");
  }
}

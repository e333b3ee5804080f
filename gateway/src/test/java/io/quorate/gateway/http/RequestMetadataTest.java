package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the conversion of HTTP headers to gRPC metadata. */
class RequestMetadataTest {
  private static RequestMetadata of(Map<String, String> headers) {
    HttpHeaders http = new DefaultHttpHeaders();
    headers.forEach(http::add);
    return RequestMetadata.of(http);
  }

  private static @Nullable String text(RequestMetadata request, String name) {
    return request.metadata().get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  @Test
  void metadataPrefixIsCaseInsensitive() {
    RequestMetadata request = of(Map.of(
        "Grpc-Metadata-Hasleader", "true",
        "grpc-metadata-Token", "t",
        "Authorization", "other",
        "Grpc-Metadata-Grpc-Status", "0",
        "X-Other", "x",
        "Grpc-Metadata-Blob-Bin", "AQI="));
    assertThat(text(request, "hasleader")).isEqualTo("true");
    assertThat(text(request, "token")).isEqualTo("t");
    assertThat(request.metadata().keys()).containsOnly("hasleader", "token", "blob-bin");
    assertThat(request.metadata().get(Metadata.Key.of("blob-bin", Metadata.BINARY_BYTE_MARSHALLER)))
        .containsExactly(1, 2);
    assertThat(text(of(Map.of("authorization", "t")), "token")).isEqualTo("t");
  }

  @Test
  void aTimeoutHasAUnit() {
    assertThat(of(Map.of("Grpc-Timeout", "5S")).timeout()).contains(Duration.ofSeconds(5));
    assertThat(of(Map.of("Grpc-Timeout", "250m")).timeout()).contains(Duration.ofMillis(250));
    assertThat(of(Map.of()).timeout()).isEmpty();
    for (String wrong : new String[] {"S", "5", "5s", "-5S", "123456789S", "nonsense"}) {
      assertThatThrownBy(() -> of(Map.of("Grpc-Timeout", wrong)))
          .hasMessage("invalid grpc-timeout: " + wrong);
    }
  }

  @Test
  void invalidMetadataIsRefused() {
    assertThatThrownBy(() -> of(Map.of("Grpc-Metadata-A-Bin", "?")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a-bin");
  }
}

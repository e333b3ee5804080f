package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.transport.GrpcTrial;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LibraryVersionsTest {
  private static Optional<String> mixed(String core, String stub) {
    Map<String, String> jars = Map.of(
        "io.grpc.Status", "grpc-api-1.68.1.jar",
        "io.grpc.internal.GrpcUtil", "grpc-core-" + core + ".jar",
        "io.grpc.stub.ClientCalls", "grpc-stub-" + stub + ".jar");
    return LibraryVersions.mixedGrpc(
        name -> jars.containsKey(name) ? "jar:file:/lib/" + jars.get(name) + "!/A.class" : "");
  }

  @Test
  void mixedJarsOfGrpcAreNamed() {
    assertThat(mixed("1.68.3", "1.60.0")).isEmpty();
    assertThat(mixed("1.68.1", "1.85.1")).isPresent();
    assertThat(mixed("1.85.1", "1.68.1").orElseThrow())
        .contains("grpc-api-1.68.1.jar, grpc-core-1.85.1.jar", "quorate-client-sdk-shaded");
    assertThat(LibraryVersions.mixedGrpc(name -> "jar:file:/shop.jar!/A.class")).isEmpty();
  }

  @Test
  void aTransportThatTheClientDoesNotUseIsIgnored() {
    assertThat(LibraryVersions.mixedGrpc(name -> name.equals("io.grpc.netty.NettyChannelBuilder")
            ? "jar:file:/grpc-netty-1.60.0.jar!/A.class"
            : "jar:file:/grpc-core-1.85.1.jar!/A.class"))
        .isEmpty();
  }

  @Test
  void mixedJarsAreRefusedOnlyIfTheyFail() {
    assertThatNoException().isThrownBy(() -> LibraryVersions.tryMixed("advice", GrpcTrial::run));
    assertThatThrownBy(() -> LibraryVersions.tryMixed("advice", () -> {
          throw new NoSuchMethodError();
        }))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("advice");
  }

  @Test
  void tooOldLibrariesAreNamed() {
    assertThat(LibraryVersions.problem(name -> true)).isEmpty();
    assertThat(LibraryVersions.problem(name -> !name.startsWith("io.grpc")).orElseThrow())
        .contains("gRPC 1.58");
    assertThat(LibraryVersions.problem(name -> !name.contains("MapField")).orElseThrow())
        .contains("protobuf-java 3.25");
  }
}

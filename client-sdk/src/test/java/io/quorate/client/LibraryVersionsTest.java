package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LibraryVersionsTest {
  @Test
  void tooOldLibrariesAreNamed() {
    assertThat(LibraryVersions.problem(name -> true)).isEmpty();
    assertThat(LibraryVersions.problem(name -> !name.startsWith("io.grpc")).orElseThrow())
        .contains("gRPC 1.58");
    assertThat(LibraryVersions.problem(name -> !name.contains("MapField")).orElseThrow())
        .contains("protobuf-java 3.25");
  }
}

package io.quorate.client;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks that the application's gRPC and protobuf are versions that the client works with.
 * Stateless.
 */
final class LibraryVersions {
  private LibraryVersions() {}

  /** Throws an {@link IllegalStateException} that names the required version. */
  static void require() {
    Optional<String> problem = problem(LibraryVersions::exists);
    if (problem.isPresent()) {
      throw new IllegalStateException(problem.get());
    }
  }

  /**
   * Returns what is wrong. Tests for classes, since manifests are missing in merged jars and on the
   * module path.
   */
  static Optional<String> problem(Predicate<String> exists) {
    // The first class was added in 1.58, and the second one replaces it from 1.59 on.
    if (!exists.test("io.grpc.LoadBalancer$ErrorPicker")
        && !exists.test("io.grpc.LoadBalancer$FixedResultPicker")) {
      return Optional.of(
          "Quorate's client needs gRPC 1.58 or later, and the application has an older grpc-api: import a newer grpc-bom");
    }
    if (!exists.test("com.google.protobuf.MapFieldReflectionAccessor")
        || !exists.test("com.google.protobuf.GeneratedMessageV3")) {
      return Optional.of(
          "Quorate's client needs protobuf-java 3.25, or 4.28 or later, and the application has another version: change it");
    }
    return Optional.empty();
  }

  private static boolean exists(String name) {
    try {
      Class.forName(name, /* initialize= */ false, LibraryVersions.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }
}

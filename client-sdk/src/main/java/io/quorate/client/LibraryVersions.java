package io.quorate.client;

import io.quorate.client.transport.GrpcTrial;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Checks that the application's gRPC and protobuf are versions that the client works with.
 * Thread-safe.
 */
final class LibraryVersions {
  /**
   * Classes of the jars of gRPC that use each other's internals, so their versions must be equal.
   */
  private static final List<String> COUPLED = List.of(
      "io.grpc.Status",
      "io.grpc.internal.GrpcUtil",
      "io.grpc.util.MutableHandlerRegistry",
      "io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder");

  /** Classes of the jars that need only grpc-api, in their own version or a later one. */
  private static final List<String> DEPENDENT = List.of(
      "io.grpc.stub.ClientCalls",
      "io.grpc.protobuf.ProtoUtils",
      "io.grpc.protobuf.lite.ProtoLiteUtils");

  /** Classes of the libraries with a module descriptor, which Java loads only on request. */
  private static final List<String> IN_MODULES = List.of(
      "com.google.common.base.Preconditions",
      "com.google.gson.Gson",
      "org.pcollections.TreePMap",
      "org.slf4j.Logger");

  private static final Pattern GRPC_JAR =
      Pattern.compile("grpc-[a-z-]+-1\\.(\\d{1,4})\\.[^/!]*\\.jar");

  /** Whether the libraries were found usable. They do not change. */
  private static volatile boolean checked;

  private LibraryVersions() {}

  /**
   * Throws an {@link IllegalStateException} with advice if the client cannot work. Mixed versions
   * of gRPC often do work, so they cause only a warning unless a trial fails.
   */
  static void require() {
    if (checked) {
      return;
    }
    Optional<String> problem = unresolvedModule().or(() -> problem(LibraryVersions::exists));
    if (problem.isPresent()) {
      throw new IllegalStateException(problem.get());
    }
    mixedGrpc(LibraryVersions::location).ifPresent(advice -> tryMixed(advice, GrpcTrial::run));
    checked = true;
  }

  static void tryMixed(String advice, Runnable trial) {
    try {
      trial.run();
    } catch (LinkageError | ServiceConfigurationError e) {
      throw new IllegalStateException(advice, e);
    }
    LoggerFactory.getLogger(LibraryVersions.class).warn("the client may fail, since {}", advice);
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

  /**
   * Returns advice if the jars of gRPC that the client uses have different versions. A fat jar no
   * longer shows them.
   *
   * @param location returns the URL of a class; empty if it is missing
   */
  static Optional<String> mixedGrpc(UnaryOperator<String> location) {
    List<MatchResult> coupled = jars(COUPLED, location);
    List<MatchResult> dependent = jars(DEPENDENT, location);
    if (coupled.isEmpty()
        || (coupled.stream().allMatch(jar -> minor(jar) == minor(coupled.get(0)))
            && dependent.stream().allMatch(jar -> minor(jar) <= minor(coupled.get(0))))) {
      return Optional.empty();
    }
    return Optional.of(
        "the application mixes versions of gRPC: "
            + Stream.concat(coupled.stream(), dependent.stream())
                .map(MatchResult::group)
                .collect(Collectors.joining(", "))
            + "; depend on quorate-client-sdk-shaded instead of quorate-client-sdk, or import one io.grpc:grpc-bom");
  }

  private static List<MatchResult> jars(List<String> classes, UnaryOperator<String> location) {
    return classes.stream()
        .flatMap(name -> GRPC_JAR.matcher(location.apply(name)).results())
        .toList();
  }

  private static int minor(MatchResult jar) {
    return Integer.parseInt(jar.group(1));
  }

  private static String location(String name) {
    ClassLoader loader = LibraryVersions.class.getClassLoader();
    return loader == null
        ? ""
        : Objects.toString(loader.getResource(name.replace('.', '/') + ".class"), "");
  }

  private static Optional<String> unresolvedModule() {
    if (!LibraryVersions.class.getModule().isNamed()) {
      return Optional.empty();
    }
    return IN_MODULES.stream()
        .filter(name -> !exists(name))
        .findFirst()
        .map(name -> "Quorate's client needs the module of " + name
            + ": require it in module-info.java, or start Java with --add-modules ALL-MODULE-PATH");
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

package io.quorate.region;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.concurrent.ExecutorService;

/**
 * Checks the layers of the module: packages have no cyclic dependencies, and rules use no storage,
 * threads, clocks or random numbers.
 */
@AnalyzeClasses(
    packages = "io.quorate.region",
    importOptions = ImportOption.DoNotIncludeTests.class)
final class PurityTest {
  @ArchTest
  static final ArchRule PACKAGES_HAVE_NO_CYCLES =
      slices().matching("io.quorate.region.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule RULES_KNOW_NO_STORAGE = noClasses()
      .that()
      .resideInAnyPackage(
          "..region.command..",
          "..region.lease..",
          "..region.mvcc..",
          "..region.transaction..",
          "..region.wire..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "org.rocksdb..",
          "io.quorate.raft..",
          "io.grpc..",
          "..region.storage..",
          "..region.serve..",
          "java.util.concurrent..",
          "java.io..",
          "java.nio.file..");

  @ArchTest
  static final ArchRule RULES_KNOW_NO_CLOCK = noClasses()
      .that()
      .resideInAnyPackage(
          "..region.command..",
          "..region.lease..",
          "..region.mvcc..",
          "..region.transaction..",
          "..region.wire..",
          "..region.storage..")
      .should()
      .callMethod(System.class, "currentTimeMillis")
      .orShould()
      .callMethod(System.class, "nanoTime")
      .orShould()
      .dependOnClassesThat()
      .belongToAnyOf(Thread.class, java.util.Random.class, java.time.Instant.class);

  @ArchTest
  static final ArchRule ROCKSDB_STAYS_IN_STORAGE = noClasses()
      .that()
      .resideOutsideOfPackages("..region.storage..", "..region.replica..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("org.rocksdb..");

  /** A task that outlives its owner may use the closed database. */
  @ArchTest
  static final ArchRule executorsAreStoppedByTermination = noClasses()
      .should()
      .callMethodWhere(target(nameMatching("shutdown(Now)?"))
          .and(target(owner(assignableTo(ExecutorService.class)))));
}

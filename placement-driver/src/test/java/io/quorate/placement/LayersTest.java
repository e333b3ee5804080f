package io.quorate.placement;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.placement.node.PlacementStateMachine;

@AnalyzeClasses(
    packages = "io.quorate.placement",
    importOptions = ImportOption.DoNotIncludeTests.class)
class LayersTest {
  /**
   * The named types are released. They stay in the package that assembles the packages that use
   * them.
   */
  @ArchTest
  static final ArchRule packagesAreFreeOfCycles = slices()
      .matching("io.quorate.(**)")
      .should()
      .beFreeOfCycles()
      .ignoreDependency(
          alwaysTrue(),
          belongToAnyOf(
              PlacementConfig.class, PlacementStartException.class, PlacementStateMachine.class));

  @ArchTest
  static final ArchRule decisionsKnowNoThreadsClocksSocketsOrFiles = noClasses()
      .that()
      .resideInAPackage("..placement.cluster..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.grpc..",
          "java.util.concurrent..",
          "java.nio.file..",
          "java.net..",
          "java.time..",
          "org.slf4j..",
          "io.quorate.raft..");

  @ArchTest
  static final ArchRule trackersAndWindowsKnowNoThreadsOrSockets = noClasses()
      .that()
      .haveSimpleNameEndingWith("Tracker")
      .or()
      .haveSimpleName("OperatorController")
      .or()
      .haveSimpleNameEndingWith("Window")
      .or()
      .haveSimpleNameEndingWith("Buffer")
      .or()
      .haveSimpleName("Envelopes")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.grpc..", "java.util.concurrent..", "java.net..", "org.slf4j..", "io.quorate.raft..");

  @ArchTest
  static final ArchRule oracleAndRegistryKnowNoTransport = noClasses()
      .that()
      .resideInAnyPackage("..placement.oracle..", "..placement.registry..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.grpc..", "..placement.node..", "org.rocksdb..");

  @ArchTest
  static final ArchRule onlyTheNodeNamesTheDatabase = noClasses()
      .that()
      .haveNameNotMatching("io\\.quorate\\.placement\\.node\\.PlacementNode.*")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule planningKnowsNoThreadsClocksSocketsOrFiles = noClasses()
      .that()
      .resideInAPackage("..placement.schedule..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.grpc..",
          "java.util.concurrent..",
          "java.nio.file..",
          "java.net..",
          "org.slf4j..",
          "io.quorate.raft..",
          "..placement.node..");

  @ArchTest
  static final ArchRule whatIsReceivedKnowsNothingOfPlanning = noClasses()
      .that()
      .resideInAPackage("..placement.registry..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("..placement.schedule..");
}

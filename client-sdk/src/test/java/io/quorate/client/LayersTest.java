package io.quorate.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Set;

/** Allowed dependencies between the packages of the SDK. */
@AnalyzeClasses(
    packages = "io.quorate.client",
    importOptions = ImportOption.DoNotIncludeTests.class)
class LayersTest {
  /**
   * Assigns each class to its package, except that the packages of the public entry points are one
   * slice: their signatures refer to each other, such as {@code QuorateClient.watch} to
   * {@code WatchOptions} and {@code WatchEvent} to {@code KeyValue}, and programs depend on them.
   */
  private static final SliceAssignment PACKAGES = new SliceAssignment() {
    private static final Set<String> ENTRY_POINTS = Set.of(
        "io.quorate.client",
        "io.quorate.client.bulk",
        "io.quorate.client.call",
        "io.quorate.client.kv",
        "io.quorate.client.setup",
        "io.quorate.client.lease",
        "io.quorate.client.txn",
        "io.quorate.client.watch",
        "io.quorate.client.wire");

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
      String name = javaClass.getPackageName();
      return SliceIdentifier.of(ENTRY_POINTS.contains(name) ? "io.quorate.client" : name);
    }

    @Override
    public String getDescription() {
      return "packages, with the public entry points as one";
    }
  };

  @ArchTest
  static final ArchRule packagesAreFreeOfCycles =
      slices().assignedFrom(PACKAGES).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule bulkDoesNotDependOnItsUsers =
      doesNotDependOnItsUsers("io.quorate.client.bulk");

  @ArchTest
  static final ArchRule callDoesNotDependOnItsUsers =
      doesNotDependOnItsUsers("io.quorate.client.call");

  /** Holds inside the slice of the entry points, where the rule against cycles sees nothing. */
  private static ArchRule doesNotDependOnItsUsers(String name) {
    return noClasses()
        .that()
        .resideInAPackage(name)
        .should()
        .dependOnClassesThat(DescribedPredicate.describe(
            "use " + name + " from outside",
            (JavaClass other) -> !other.getPackageName().equals(name)
                && outermost(other).getDirectDependenciesFromSelf().stream()
                    .anyMatch(used -> used.getTargetClass().getPackageName().equals(name))));
  }

  private static JavaClass outermost(JavaClass nested) {
    return nested.getEnclosingClass().map(LayersTest::outermost).orElse(nested);
  }

  @ArchTest
  static final ArchRule retryIsPure = noClasses()
      .that()
      .resideInAPackage("..client.retry..")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.grpc..", "java.util.concurrent..", "java.io..", "java.net..");

  @ArchTest
  static final ArchRule theRoutingTableIsPure = noClasses()
      .that()
      .haveSimpleNameStartingWith("RoutingTable")
      .or()
      .haveSimpleName("RangeMerge")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.grpc..", "java.util.concurrent..", "java.io..", "java.net..");

  @ArchTest
  static final ArchRule whatDecidesTransactionsIsPure = noClasses()
      .that()
      .resideInAPackage("..client.txn..")
      .and()
      .haveNameMatching(
          ".*\\.(Coordinator|CommitEvent|CommitStep|LockVerdict|Txn|Own|StartState|RangeSel|Part\\b).*")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("io.grpc..", "java.util.concurrent..", "java.io..", "java.net..");

  @ArchTest
  static final ArchRule onlyTransportKnowsNetty = noClasses()
      .that()
      .resideOutsideOfPackage("..client.transport..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("io.grpc.netty..");

  @ArchTest
  static final ArchRule partsDoNotDependOnTheEntryPoints = noClasses()
      .that()
      .resideInAnyPackage(
          "..client.transport..",
          "..client.placement..",
          "..client.route..",
          "..client.retry..",
          "..client.store..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("io.quorate.client");
}

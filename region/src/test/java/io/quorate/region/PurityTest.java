package io.quorate.region;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRead;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.column.RegionColumnRanges;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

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

  /** The methods of {@link RegionStore} that read stored data, or return a reader of it. */
  private static final String DATA_READS = "newest|load|cached|begin|read|tryReadOnly|commands|at"
      + "|indexedVersion|changeReader|leases|leaseRecords|head";

  /** Classes that need no {@link ReplicaRead} of their own, with the reason. */
  private static final Map<String, String> OTHERWISE_VALID = Map.of(
      "RegionStateMachine", "runs on the apply thread",
      "LeaseKeyListing", "runs inside a read of LeaseQueries",
      "LeaseLoop", "a removal ends the term, and with it all that the loop has read",
      "LeaseRegistrar", "apply checks the registration again",
      "LockWaitLoop", "a missing record only lets a prewrite pass, which apply checks",
      "WriteClaims", "a missing key only changes the order of the lock wait queue",
      "RegionHost", "a lease record that is missing fails the revocation, which is repeated");

  @ArchTest
  static void readersValidateTheirResults(JavaClasses classes) {
    Set<String> readers = callers(classes, RegionStore.class, DATA_READS);
    readers.removeIf(name -> name.contains(".region.storage."));
    readers.removeAll(callers(classes, ReplicaRead.class, "run"));
    readers.removeAll(callers(classes, RegionContext.class, "read"));
    assertThat(simpleNames(readers))
        .as("read inside ReplicaRead.run or RegionContext.read")
        .isSubsetOf(OTHERWISE_VALID.keySet());
  }

  /** Each of these runs inside {@code DataGuard.remove}, or when the range has no readers. */
  @ArchTest
  static void onlyKnownClassesRemoveData(JavaClasses classes) {
    Set<String> removers = callers(classes, RegionColumnRanges.class, "delete.*");
    removers.addAll(callers(classes, SharedStore.class, "destroy|end|endOfLog"));
    assertThat(simpleNames(removers))
        .as("remove data through DataGuard.remove")
        .containsExactlyInAnyOrder(
            "Ingestion",
            "MergeWrite",
            "RegionColumnRanges",
            "ReplicaDeletion",
            "SharedStore",
            "SnapshotInstaller",
            "SplitWrite");
  }

  /** Returns the names of the top-level classes that use the methods. */
  private static Set<String> callers(JavaClasses classes, Class<?> owner, String methods) {
    return classes.get(owner).getMethods().stream()
        .filter(method -> method.getName().matches(methods))
        .flatMap(method -> method.getAccessesToSelf().stream())
        .map(access -> access.getOriginOwner().getName().replaceFirst("\\$.*", ""))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static List<String> simpleNames(Set<String> names) {
    return names.stream().map(name -> name.substring(name.lastIndexOf('.') + 1)).toList();
  }

  /** A task that outlives its owner may use the closed database. */
  @ArchTest
  static final ArchRule executorsAreStoppedByTermination = noClasses()
      .should()
      .callMethodWhere(target(nameMatching("shutdown(Now)?"))
          .and(target(owner(assignableTo(ExecutorService.class)))));
}

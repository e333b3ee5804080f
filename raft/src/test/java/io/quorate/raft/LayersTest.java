package io.quorate.raft;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.raft.host.SnapshotConfig;
import io.quorate.raft.host.Snapshots;
import java.lang.reflect.Field;

/** Checks the dependency rules of this module. */
@AnalyzeClasses(packages = "io.quorate.raft", importOptions = ImportOption.DoNotIncludeTests.class)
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
          alwaysTrue(), belongToAnyOf(RangeSnapshots.class, SnapshotConfig.class, Snapshots.class));

  @ArchTest
  static final ArchRule layers = layeredArchitecture()
      .consideringOnlyDependenciesInLayers()
      .layer("port")
      .definedBy("io.quorate.raft")
      .layer("mailbox")
      .definedBy("io.quorate.raft.mailbox")
      .layer("jraft")
      .definedBy("io.quorate.raft.jraft")
      .layer("segment")
      .definedBy("io.quorate.raft.segment")
      .layer("storage")
      .definedBy("io.quorate.raft.storage")
      .layer("transport")
      .definedBy("io.quorate.raft.transport")
      .layer("sleep")
      .definedBy("io.quorate.raft.sleep")
      .layer("host")
      .definedBy("io.quorate.raft.host..")
      .whereLayer("host")
      .mayNotBeAccessedByAnyLayer()
      .whereLayer("jraft")
      .mayOnlyBeAccessedByLayers("host")
      .whereLayer("sleep")
      .mayOnlyBeAccessedByLayers("host")
      .whereLayer("transport")
      .mayOnlyBeAccessedByLayers("host")
      .whereLayer("segment")
      .mayOnlyBeAccessedByLayers("storage")
      .whereLayer("storage")
      .mayOnlyBeAccessedByLayers("host")
      .whereLayer("mailbox")
      .mayOnlyBeAccessedByLayers("storage", "transport", "jraft", "host");

  @ArchTest
  static final ArchRule portKnowsNoEngine = noClasses()
      .that()
      .resideInAPackage("io.quorate.raft")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("com.alipay..", "com.lmax..", "org.rocksdb..", "io.grpc..");

  @ArchTest
  static final ArchRule onlyStorageAndHostKnowRocksDb = noClasses()
      .that()
      .resideOutsideOfPackages("io.quorate.raft.storage", "io.quorate.raft.host..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule onlyTransportKnowsGrpc = noClasses()
      .that()
      .resideOutsideOfPackages("io.quorate.raft.transport", "io.quorate.raft.host..")
      .should()
      .dependOnClassesThat()
      .resideInAPackage("io.grpc..");

  @ArchTest
  static final ArchRule onlyJraftFieldsReadsPrivateFields = noClasses()
      .that()
      .doNotHaveSimpleName("JraftFields")
      .should()
      .dependOnClassesThat()
      .areAssignableTo(Field.class);
}

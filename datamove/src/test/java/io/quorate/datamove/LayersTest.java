package io.quorate.datamove;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
    packages = "io.quorate.datamove",
    importOptions = ImportOption.DoNotIncludeTests.class)
class LayersTest {
  @ArchTest
  static final ArchRule packagesAreFreeOfCycles =
      slices().matching("io.quorate.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule theLibraryNeedsNoServer = noClasses()
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage(
          "io.quorate.console..",
          "io.quorate.raft..",
          "io.quorate.region..",
          "io.quorate.store..",
          "io.quorate.gateway..",
          "io.quorate.migration..",
          "picocli..");
}

package io.quorate.gateway;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
    packages = "io.quorate.gateway",
    importOptions = ImportOption.DoNotIncludeTests.class)
class LayersTest {
  @ArchTest
  static final ArchRule packagesAreFreeOfCycles =
      slices().matching("io.quorate.(**)").should().beFreeOfCycles();

  @ArchTest
  static final ArchRule translationUsesNoThreads = noClasses()
      .that()
      .haveSimpleNameStartingWith("Kv")
      .and()
      .haveSimpleNameNotEndingWith("Service")
      .or()
      .haveSimpleName("EtcdKeys")
      .should()
      .dependOnClassesThat()
      .resideInAnyPackage("java.util.concurrent..", "java.net..", "io.quorate.client.placement..");
}

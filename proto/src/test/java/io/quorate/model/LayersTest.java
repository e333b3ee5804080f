package io.quorate.model;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
    packages = "io.quorate",
    importOptions = {ImportOption.DoNotIncludeTests.class, LayersTest.WithoutGenerated.class})
class LayersTest {
  /**
   * Generated classes are compiled before all others, so they are part of no cycle with these. They
   * take most of the time of an import.
   */
  static final class WithoutGenerated implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/io/quorate/proto/");
    }
  }

  @ArchTest
  static final ArchRule packagesAreFreeOfCycles =
      slices().matching("io.quorate.(**)").should().beFreeOfCycles();
}

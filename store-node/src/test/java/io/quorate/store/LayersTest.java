package io.quorate.store;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.concurrent.ExecutorService;

@AnalyzeClasses(packages = "io.quorate.store", importOptions = ImportOption.DoNotIncludeTests.class)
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
              RequestLogConfig.class,
              SplitConfig.class,
              StoreAddresses.class,
              StoreConfig.class,
              StoreIdentity.class,
              StoreLimits.class,
              StoreStartException.class));

  /** A task that outlives its owner may use the closed database. */
  @ArchTest
  static final ArchRule executorsAreStoppedByTermination = noClasses()
      .should()
      .callMethodWhere(target(nameMatching("shutdown(Now)?"))
          .and(target(owner(assignableTo(ExecutorService.class)))));
}

package io.quorate.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.quorate.client.call.Priority;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.ParallelReads;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.txn.TransactionWriter;
import io.quorate.client.watch.WatchLimits;
import io.quorate.client.wire.Messages;
import java.util.Set;

/** Allowed dependencies between the packages of the SDK. */
@AnalyzeClasses(
    packages = "io.quorate.client",
    importOptions = ImportOption.DoNotIncludeTests.class)
class LayersTest {
  /** The clients, and the classes of their package that use them. */
  private static final String CLIENTS =
      "io.quorate.client.(\\w+Client|Blocking\\w+|Bulk(Delete|Import)|ClientImportTarget|ClientState|CopyClients|ExpiringKeys|Namespace\\w+|Page\\w+|PutIfAbsent|RangeSplitter|Snapshot|TxnBuilder)";

  /**
   * Types of other packages that released methods of the values use, such as
   * {@code Operation.Transact} or {@code TxnOp.message}.
   */
  private static final Set<Class<?>> VALUES_ELSEWHERE = Set.of(
      Committed.class,
      Messages.class,
      ParallelReads.class,
      Priority.class,
      Transaction.class,
      TransactionId.class,
      TransactionLimits.class,
      TransactionWriter.class,
      WatchLimits.class);

  /**
   * Assigns each class to its package, except in {@code io.quorate.client}. Programs import both
   * the clients and the values of requests from there, so it is the highest layer and the lowest.
   */
  private static final SliceAssignment PACKAGES = new SliceAssignment() {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
      JavaClass type = outermost(javaClass);
      if (type.getName().matches(CLIENTS)) {
        return SliceIdentifier.of("clients");
      }
      return type.getPackageName().equals("io.quorate.client")
              || VALUES_ELSEWHERE.stream().anyMatch(type::isEquivalentTo)
          ? SliceIdentifier.of("values")
          : SliceIdentifier.of(type.getPackageName());
    }

    @Override
    public String getDescription() {
      return "packages, with the clients and the values apart";
    }
  };

  /** The released {@code ClientConfig.commitSteps} is the only exception. */
  @ArchTest
  static final ArchRule packagesAreFreeOfCycles = slices()
      .assignedFrom(PACKAGES)
      .should()
      .beFreeOfCycles()
      .ignoreDependency(
          JavaClass.Predicates.belongToAnyOf(ClientConfig.class),
          JavaClass.Predicates.equivalentTo(CommitStep.class));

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

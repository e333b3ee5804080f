package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.node.member.AdmissionRule.Refusal;
import io.quorate.proto.RestorePlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs seeded histories of a {@link CarelessOperator} and of {@link Disasters}.
 * {@code -Dquorate.histories} sets their number.
 */
class CarelessOperatorSimulation {
  private static final int HISTORIES = Integer.getInteger("quorate.histories", 2_000);
  private static final long FIRST_SEED =
      Long.parseLong(System.getProperty("quorate.seed.base", "0"));
  private static final int STEPS = 20;
  private static final int DISASTERS = 3;

  private static CarelessOperator run(long seed, boolean oldRules) {
    CarelessOperator operator = new CarelessOperator(seed, oldRules);
    for (int step = 0;
        step < STEPS && (oldRules || operator.cluster().findings().isEmpty());
        step++) {
      operator.step();
    }
    return operator;
  }

  @Test
  void noMistakeBreaksAPromise() {
    List<String> failures = new ArrayList<>();
    Set<Refusal> refusals = EnumSet.noneOf(Refusal.class);
    for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
      CarelessOperator operator = run(seed, /* oldRules= */ false);
      if (!operator.cluster().findings().isEmpty()) {
        failures.add("seed " + seed + " " + operator.cluster().findings() + ": "
            + String.join("; ", operator.cluster().history()));
      }
      refusals.addAll(operator.cluster().refusals());
    }

    failures.sort(Comparator.comparingInt(String::length));
    assertThat(failures.stream().limit(1))
        .as("the shortest of %d failed histories", failures.size())
        .isEmpty();
    assertThat(refusals)
        .contains(
            Refusal.REMOVED,
            Refusal.REPLACED,
            Refusal.OLDER_COPY,
            Refusal.RUNNING_TWICE,
            Refusal.OTHER_TOKEN,
            Refusal.ADDRESS_TAKEN,
            Refusal.NOT_EXPECTED);
  }

  @Test
  void theManualRecoversFromEveryDisaster() {
    Set<String> reached = new TreeSet<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES / 20; seed++) {
      Disasters disasters = new Disasters(seed, /* oldRules= */ false);
      SimCluster cluster = disasters.cluster();
      for (int step = 0; step < DISASTERS && cluster.findings().isEmpty(); step++) {
        disasters.step();
      }
      assertThat(cluster.findings())
          .as("seed %d: %s", seed, String.join("; ", cluster.history()))
          .isEmpty();
      reached.addAll(cluster.reached());
    }

    assertThat(reached)
        .containsAll(Stream.of(RestartRule.Step.class.getPermittedSubclasses())
            .map(Class::getSimpleName)
            .toList())
        .contains(
            "stop for a new comparison",
            "drain",
            "rebuild",
            "declared restore",
            "idle restore",
            "late volume",
            "running original",
            "disk of an older epoch");
  }

  /** Shows that the checks can fail. */
  @Test
  void theRulesOfTheLastReleaseBreakThem() {
    Set<Finding> expected = EnumSet.range(Finding.SEAT_USED_TWICE, Finding.READY_TOO_EARLY);
    Map<Finding, Long> firstSeeds = new EnumMap<>(Finding.class);
    for (long seed = 0; seed < 10_000 && !firstSeeds.keySet().containsAll(expected); seed++) {
      for (Finding finding : run(seed, /* oldRules= */ true).cluster().findings()) {
        firstSeeds.putIfAbsent(finding, seed);
      }
    }

    assertThat(firstSeeds.keySet()).as("first seeds: %s", firstSeeds).containsAll(expected);
  }

  /** The old rules make no plan, so this check needs a wrong one to fail. */
  @Test
  void aPlanThatRequiresNoLogLeavesTheNewestVolumeUnused() {
    SimCluster cluster = new Disasters(0, /* oldRules= */ false).cluster();
    assertThat(cluster.findings()).isEmpty();

    cluster
        .running()
        .forEach(server -> cluster.onRestored(server.disk, RestorePlan.getDefaultInstance()));

    assertThat(cluster.findings()).containsExactly(Finding.NEWEST_VOLUME_UNUSED);
  }

  /** Shows that the checks of restores can fail: the old rules compare no volumes. */
  @Test
  void disastersBreakTheOldRules() {
    Set<Finding> expected =
        EnumSet.of(Finding.ENTRY_REPLACED, Finding.REPLICAS_DIFFER, Finding.RECOVERY_BLOCKED);
    Map<Finding, Long> firstSeeds = new EnumMap<>(Finding.class);
    for (long seed = 0; seed < 1_000 && !firstSeeds.keySet().containsAll(expected); seed++) {
      Disasters disasters = new Disasters(seed, /* oldRules= */ true);
      disasters.step();
      for (Finding finding : disasters.cluster().findings()) {
        firstSeeds.putIfAbsent(finding, seed);
      }
    }

    assertThat(firstSeeds.keySet()).as("first seeds: %s", firstSeeds).containsAll(expected);
  }
}

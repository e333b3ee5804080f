package io.quorate.soak.member;

import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.RepeatedSteps;
import io.quorate.soak.member.MemberOperator.Mistake;
import io.quorate.soak.member.MemberOperator.Step;
import io.quorate.soak.round.Findings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs rounds in which an operator restarts, replaces, moves, adds and removes servers in random
 * order, and makes mistakes, while further servers are killed whenever their health allows it.
 * Checks that no acknowledged put is lost and that no region pauses for long. Owned by one thread.
 */
public final class OperatorSoakLoop implements AutoCloseable {
  private static final int CHECKED_ROUNDS = 5;
  private static final Duration KILL_PAUSE_MAX = Duration.ofSeconds(8);

  /** The time that the manual gives a leader behind a closed peer port to hand over. */
  private static final Duration CLOSED_PORT_DETECTION = Duration.ofSeconds(6);

  /**
   * Limits of the test.
   *
   * @param down how long a killed server stays down
   * @param recovery limit of each step
   * @param pauseMax limit of the time without an acknowledged put in a region
   * @param mistakes number of mistakes in each round
   */
  public record Limits(Duration down, Duration recovery, Duration pauseMax, int mistakes) {}

  private final Machines machines;
  private final LoadKeys keys;
  private final Limits limits;
  private final EtcdEndpoints endpoints;
  private final MemberOperator operator;

  /** Their keys are read again after each round, since a later step may lose them. */
  private final Deque<MemberLoad> loads = new ArrayDeque<>();

  public OperatorSoakLoop(Machines machines, LoadKeys keys, Limits limits) {
    this.machines = machines;
    this.keys = keys;
    this.limits = limits;
    this.endpoints = new EtcdEndpoints(machines);
    this.operator = new MemberOperator(machines, endpoints, limits.recovery());
  }

  /**
   * Creates the cluster.
   *
   * @param old whether it begins with an older version, which the first round upgrades
   */
  public void start(boolean old) {
    operator.createCluster(old);
  }

  /** Stops the servers. */
  public void stop() {
    operator.servers().parallelStream().forEach(server -> machines.stop(server, /* kill= */ false));
  }

  /** Returns the client addresses of the members, separated by commas. */
  public String addresses() {
    return operator.addresses().stream()
        .map(machines::clientAddress)
        .collect(Collectors.joining(","));
  }

  public Findings round(long seed) {
    Findings findings = new Findings();
    if (operator.servers().stream().anyMatch(Machines.Server::old)) {
      upgrade(findings);
    }
    if (findings.violations().isEmpty()) {
      MemberLoad load = startLoad(Long.toString(seed), operator::addresses);
      takeSteps(new Random(seed), findings);
      stopLoad(load, findings);
    }
    if (findings.violations().isEmpty()) {
      loads.forEach(each -> findings.violations().addAll(each.violations(limits.recovery())));
      List<String> names =
          operator.servers().stream().map(Machines.Server::name).toList();
      if (!operator.memberNames().equals(names)) {
        findings.violations().add("the members are " + operator.memberNames() + ", not " + names);
      }
    }
    return findings;
  }

  /** As behind a load balancer, the server that is being upgraded receives no new puts. */
  private void upgrade(Findings findings) {
    MemberLoad load = startLoad("upgrade", operator::idleAddresses);
    try {
      for (Machines.Server server : operator.servers()) {
        operator.upgrade(server);
        findings.counts().merge("upgrade", 1L, Long::sum);
      }
    } catch (IllegalStateException | CompletionException e) {
      findings.violations().add("during the upgrade: " + e.getMessage());
    }
    stopLoad(load, findings);
    findings.counts().put("upgrade_puts", load.acknowledged());
    findings.counts().put("upgrade_failed_puts", load.failed());
    if (load.failed() > 0) {
      findings
          .violations()
          .add(load.failed() + " puts failed during the upgrade, the first " + load.firstFailure());
    }
  }

  private MemberLoad startLoad(String name, Supplier<List<Integer>> addresses) {
    List<String> prefixes = IntStream.range(0, keys.regions())
        .mapToObj(region -> keys.bytes(keys.key(region, 0)).toUtf8() + "/" + name + "/")
        .toList();
    MemberLoad load = new MemberLoad(endpoints, prefixes, addresses, operator::disturbance);
    loads.add(load);
    if (loads.size() > CHECKED_ROUNDS) {
      loads.remove();
    }
    load.start(limits.recovery());
    return load;
  }

  private void stopLoad(MemberLoad load, Findings findings) {
    load.stop();
    findings.counts().merge("puts", load.acknowledged(), Long::sum);
    for (MemberLoad.Pause pause : load.longestPauses()) {
      Disturbance.Kind kind = pause.cause().kind();
      String suffix = kind == Disturbance.Kind.ORDINARY ? "" : "_" + nameOf(kind);
      findings
          .counts()
          .merge("longest_pause" + suffix + "_ms", pause.length().toMillis(), Math::max);
      if (pause.length().compareTo(limitOf(kind)) > 0) {
        findings
            .violations()
            .add("a region acknowledged no put for " + pause.length().toMillis() + " ms until "
                + pause.end() + ", after " + pause.cause().text());
      }
    }
  }

  private Duration limitOf(Disturbance.Kind kind) {
    return switch (kind) {
      case ORDINARY -> limits.pauseMax();
      case CLOSED_PEER_PORT -> limits.pauseMax().plus(CLOSED_PORT_DETECTION);
      case ALL_SERVERS_DOWN -> limits.recovery();
    };
  }

  private static String nameOf(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private void takeSteps(Random random, Findings findings) {
    RepeatedSteps killer = new RepeatedSteps();
    Random ofKiller = new Random(random.nextLong());
    AtomicLong kills = new AtomicLong();
    killer.start("soak-killer", Duration.ZERO, iteration -> {
      killer.park(Duration.ofMillis(ofKiller.nextLong(KILL_PAUSE_MAX.toMillis())));
      if (!killer.isStopped() && operator.killOneMore(ofKiller, limits.down())) {
        kills.incrementAndGet();
      }
    });
    List<Enum<?>> taken = new ArrayList<>();
    try {
      for (Step step : steps(random)) {
        taken.add(step);
        operator.take(step, random);
        findings.counts().merge(nameOf(step), 1L, Long::sum);
      }
      for (Mistake mistake : mistakes(random)) {
        taken.add(mistake);
        operator.make(mistake, random);
        findings.counts().merge(nameOf(mistake), 1L, Long::sum);
      }
      killer.stop();
      operator.awaitReady();
    } catch (IllegalStateException | CompletionException e) {
      killer.stop();
      findings.violations().add("after the steps " + taken + ": " + e.getMessage());
    }
    findings.counts().put("kills", kills.get());
    findings.violations().addAll(killer.failures());
  }

  /** A server is added before one is removed, so that three always remain. */
  private List<Step> steps(Random random) {
    List<Step> steps =
        new ArrayList<>(List.of(Step.RESTART, Step.REPLACE, Step.MOVE, Step.ADD, Step.REMOVE));
    Collections.shuffle(steps, random);
    if (steps.indexOf(Step.REMOVE) < steps.indexOf(Step.ADD)) {
      Collections.swap(steps, steps.indexOf(Step.REMOVE), steps.indexOf(Step.ADD));
    }
    return steps;
  }

  private List<Mistake> mistakes(Random random) {
    List<Mistake> all = new ArrayList<>(List.of(Mistake.values()));
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(all.size(), limits.mistakes()));
  }

  @Override
  public void close() {
    endpoints.close();
  }
}

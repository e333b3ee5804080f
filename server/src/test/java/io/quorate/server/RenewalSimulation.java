package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ServerMembers;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreState;
import io.quorate.server.SimServer.CommandLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Replaces every machine of a simulated cluster twice by the manual's steps, while servers crash.
 * {@code -Dquorate.histories} sets the number of clusters.
 */
class RenewalSimulation {
  private static final int HISTORIES = Integer.getInteger("quorate.histories", 2_000) / 20;
  private static final long FIRST_SEED =
      Long.parseLong(System.getProperty("quorate.seed.base", "0"));

  private enum Way {
    JOIN_THEN_REMOVE,
    REMOVE_THEN_JOIN,
    DRAIN,
    DEATH,
    DEATH_THEN_REMOVE,
    DEATH_AND_RETURN,
    NEW_DISK_THEN_DRAIN,
    ADD_THEN_REMOVE,
    REMOVE_THEN_ADD,
    DEATH_REMOVE_AND_ADD,
    GROW_AND_SHRINK
  }

  private record Machine(CommandLine line, SimDisk disk) {
    String address() {
      return line.settings().self();
    }
  }

  @Test
  void theGroupKeepsItsSizeAndItsZones() {
    Set<String> reached = new TreeSet<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
      Renewal renewal = new Renewal(seed);
      renewal.run();
      reached.addAll(renewal.cluster.reached());
    }

    assertThat(reached).contains("joint change", "withdrawn invitation");
    assertThat(reached).containsAll(Stream.of(Way.values()).map(Way::name).toList());
  }

  private static final class Renewal {
    private static final int DOWN_AFTER_ROUNDS = 8;
    private static final int CRASHING_ROUNDS = 25;
    private static final int ROUNDS_MAX = 100;

    private final long seed;
    private final Random random;
    private final SimCluster cluster;
    private final int size;
    private final boolean zoned;
    private final List<Machine> machines = new ArrayList<>();

    /** The rounds until each crashed machine starts again. */
    private final Map<String, Integer> rebooting = new HashMap<>();

    private int added;

    Renewal(long seed) {
      this.seed = seed;
      random = new Random(new SplittableRandom(seed).nextLong());
      cluster = new SimCluster(/* oldRules= */ false, random);
      cluster.leader().setDownAfter(DOWN_AFTER_ROUNDS);
      size = random.nextBoolean() ? 3 : 5;
      zoned = random.nextBoolean();
    }

    void run() {
      Map<Long, String> initial = new TreeMap<>();
      // Sometimes the founders share a zone, and the group must spread by itself.
      boolean together = size == 3 && random.nextInt(3) == 0;
      for (int i = 0; i < size; i++) {
        initial.put(i + 1L, address(together ? 0 : i));
      }
      initial.values().forEach(address -> start(address, initial, List.of()));
      await("the cluster serves", /* crashes= */ false, this::isWhole);
      for (int i = 1; together && i < 3; i++) {
        join(address(i));
      }
      requireSafe();
      for (int round = 0; round < 2; round++) {
        List<Machine> old = new ArrayList<>(machines);
        Collections.shuffle(old, random);
        old.forEach(this::replace);
      }
    }

    private String address(int zone) {
      return (zoned ? "z" + zone % 3 + "." : "") + "m" + ++added + ":2380";
    }

    private void start(String address, Map<Long, String> initial, List<String> join) {
      Machine machine = machine(address, initial, join);
      machines.add(machine);
      cluster.start(machine.line, machine.disk);
    }

    private Machine machine(String address, Map<Long, String> initial, List<String> join) {
      return new Machine(
          new CommandLine(
              address,
              new ClusterSettings(address, initial, SimCluster.TOKEN, join, false, false, "")),
          new SimDisk(cluster.nextNumber()));
    }

    private void join(String address) {
      start(address, Map.of(), machines.stream().map(Machine::address).toList());
      awaitJoined(address);
    }

    /** By etcd's member add, and the variables that it prints. */
    private void add(String address) {
      await("a leader", /* crashes= */ false, () -> true);
      ServerMember member = ServerMember.newBuilder()
          .setMemberId(cluster.nextNumber())
          .addPeerUrls("http://" + address)
          .build();
      assertThat(cluster.leader().apply(rule -> rule.add(member)).getDone()).isTrue();
      Map<Long, String> listed = new TreeMap<>();
      Stream.concat(machines.stream().map(Machine::address), Stream.of(address))
          .forEach(each -> listed.put(listed.size() + 1L, each));
      Machine machine = new Machine(
          new CommandLine(
              address,
              new ClusterSettings(address, listed, SimCluster.TOKEN, List.of(), true, false, "")),
          new SimDisk(cluster.nextNumber()));
      machines.add(machine);
      cluster.start(machine.line, machine.disk);
      awaitJoined(address);
    }

    private void growAndShrink() {
      boolean allVote = machines.size() == size;
      add(address(size));
      add(address(size + 1));
      requireSafe();
      if (allVote) {
        await(
            "two more voters",
            /* crashes= */ false,
            () -> cluster.placement().state().voters().size() == size + 2);
      }
      for (Machine extra : List.copyOf(machines.subList(machines.size() - 2, machines.size()))) {
        if (random.nextBoolean()) {
          remove(extra);
        } else {
          drain(extra);
        }
        requireSafe();
      }
    }

    private void awaitJoined(String address) {
      await(
          "joined",
          /* crashes= */ true,
          () ->
              process(address).filter(server -> server.is(StartState.ADMITTED)).isPresent());
    }

    private void replace(Machine old) {
      Way way = List.of(Way.values()).get(random.nextInt(Way.values().length));
      cluster.history().add(way + " " + old.address());
      cluster.reached(way.name());
      String successor =
          address(zoned ? Integer.parseInt(SimLeader.zoneOf(old.address()).substring(1)) : 0);
      switch (way) {
        case JOIN_THEN_REMOVE -> {
          join(successor);
          remove(old);
        }
        case REMOVE_THEN_JOIN -> {
          remove(old);
          join(successor);
        }
        case ADD_THEN_REMOVE -> {
          add(successor);
          remove(old);
        }
        case REMOVE_THEN_ADD, DEATH_REMOVE_AND_ADD -> {
          if (way == Way.DEATH_REMOVE_AND_ADD) {
            switchOff(old);
          }
          remove(old);
          add(successor);
        }
        case GROW_AND_SHRINK -> growAndShrink();
        case DRAIN -> {
          join(successor);
          drain(old);
        }
        case DEATH, DEATH_THEN_REMOVE, DEATH_AND_RETURN, NEW_DISK_THEN_DRAIN ->
          die(old, successor, way);
      }
      requireSafe();
    }

    private void die(Machine old, String successor, Way way) {
      switchOff(old);
      join(successor);
      if (way == Way.DEATH_THEN_REMOVE) {
        remove(old);
      } else if (way != Way.DEATH) {
        // At any moment of its replacement.
        for (int rounds = random.nextInt(2 * DOWN_AFTER_ROUNDS); rounds > 0; rounds--) {
          tick(/* crashes= */ false);
        }
        Machine back = way == Way.DEATH_AND_RETURN ? old : withNewDisk(old);
        machines.add(back);
        cluster.start(back.line, back.disk);
        requireSafe();
        drain(back);
      }
    }

    /** Its first command line may name only departed machines. */
    private Machine withNewDisk(Machine old) {
      return machine(
          old.address(), Map.of(), machines.stream().map(Machine::address).toList());
    }

    private void remove(Machine old) {
      SimLeader leader = cluster.leader();
      await(
          "removal accepted",
          /* crashes= */ false,
          () -> {
            long id = ServerMembers.idOf(leader.listing(), old.disk.store);
            return leader.apply(rule -> rule.remove(id, leader::health)).getRefusal()
                == ChangeServerResponse.Refusal.NONE;
          });
      await(
          "removed",
          /* crashes= */ true,
          () -> ServerMembers.of(leader.listing()).stream()
              .noneMatch(member -> member.getStoreId() == old.disk.store));
      switchOff(old);
    }

    private void drain(Machine old) {
      await("a leader", /* crashes= */ false, () -> true);
      cluster.leader().beginDrain(old.disk.store);
      await(
          "retired",
          /* crashes= */ true,
          () -> cluster.leader().listing().getStoresList().stream()
              .anyMatch(store -> store.getStore().getStoreId() == old.disk.store
                  && store.getStore().getState() == StoreState.RETIRED));
      // The command says so if the successor was away just then.
      await(
          "may be switched off",
          /* crashes= */ false,
          () -> !cluster.placement().state().voters().contains(old.disk.seat));
      switchOff(old);
    }

    private void switchOff(Machine machine) {
      machines.remove(machine);
      rebooting.remove(machine.address());
      process(machine.address()).ifPresent(cluster::kill);
    }

    /** The group has its size and its zones, and commits without any one server. */
    private void requireSafe() {
      await("whole", /* crashes= */ true, this::isWhole);
      Machine victim = machines.get(random.nextInt(machines.size()));
      long revision = cluster.placement().state().revision();
      cluster.kill(process(victim.address()).orElseThrow());
      cluster.tick();
      assertThat(cluster.placement().leader()).as(this::describe).isPresent();
      assertThat(cluster.placement().state().revision()).as(this::describe).isGreaterThan(revision);
      cluster.start(victim.line, victim.disk);
      await("whole again", /* crashes= */ false, this::isWhole);
    }

    private boolean isWhole() {
      ListStoresResponse listing = cluster.leader().listing();
      List<MemberStatus> group = listing.getPlacementMembersList();
      return cluster.leader().connected().size() == machines.size()
          && listing.getPlacementPlan().getInvitedStore() == 0
          && group.size() >= size
          && group.size() % 2 == 1
          && survivesEachZone(group)
          && group.stream().allMatch(pd -> ServerMembers.isVoter(pd) && pd.getUp())
          && zones(group.stream().map(MemberStatus::getAddress).toList())
              == zones(machines.stream().map(Machine::address).toList())
          && cluster.leader().health().majorities().failuresSurvived() > 0;
    }

    private boolean survivesEachZone(List<MemberStatus> group) {
      return zones(machines.stream().map(Machine::address).toList()) < 3
          || group.stream()
              .collect(Collectors.groupingBy(
                  pd -> SimLeader.zoneOf(pd.getAddress()), Collectors.counting()))
              .values()
              .stream()
              .allMatch(votes -> 2 * votes < group.size());
    }

    private static long zones(List<String> addresses) {
      return addresses.stream().map(SimLeader::zoneOf).distinct().count();
    }

    private void await(String what, boolean crashes, BooleanSupplier done) {
      for (int round = 0; round < ROUNDS_MAX; round++) {
        tick(crashes && round < CRASHING_ROUNDS);
        if (cluster.placement().leader().isPresent() && done.getAsBoolean()) {
          return;
        }
      }
      throw new AssertionError("never " + what + " in " + describe());
    }

    private void tick(boolean crashes) {
      if (crashes && random.nextInt(4) == 0) {
        Machine machine = machines.get(random.nextInt(machines.size()));
        process(machine.address()).ifPresent(server -> {
          cluster.history().add("kill " + server);
          cluster.kill(server);
          rebooting.put(machine.address(), random.nextInt(DOWN_AFTER_ROUNDS - 2));
        });
      }
      rebooting.replaceAll((address, rounds) -> rounds - 1);
      for (Machine machine : machines) {
        if (rebooting.getOrDefault(machine.address(), 0) < 0) {
          rebooting.remove(machine.address());
          cluster.start(machine.line, machine.disk);
        }
      }
      cluster.tick();
      assertThat(cluster.findings()).as(this::describe).isEmpty();
    }

    private Optional<SimServer> process(String address) {
      return cluster.running().stream()
          .filter(server -> server.address().equals(address))
          .findFirst();
    }

    private String describe() {
      List<String> history = cluster.history();
      return "seed " + seed + ": … "
          + String.join("; ", history.subList(Math.max(0, history.size() - 30), history.size()))
          + cluster
              .placement()
              .leader()
              .map(any -> ("; " + cluster.placement().members()
                      + cluster.leader().listing().getPlacementPlan())
                  .replaceAll("\\s+", " "))
              .orElse("");
    }
  }
}

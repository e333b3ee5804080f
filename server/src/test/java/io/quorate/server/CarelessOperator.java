package io.quorate.server;

import io.quorate.model.ServerMembers;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ServerMember;
import io.quorate.server.SimServer.CommandLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Takes random steps on a simulated cluster of three servers, without reading the manual and
 * without waiting.
 */
final class CarelessOperator {
  private static final List<String> ADDRESSES =
      List.of("a:2380", "b:2380", "c:2380", "d:2380", "e:2380");
  private static final int FOUNDERS = 3;
  private static final int DOWN_AFTER_ROUNDS = 6;

  private final Random random;
  private final SimCluster cluster;
  private final Map<String, SimDisk> mounted = new TreeMap<>();
  private final List<SimDisk> shelf = new ArrayList<>();
  private final Map<String, List<CommandLine>> lines = new TreeMap<>();
  private final List<String> steps;

  /**
   * By address: copies that were started beside their original. They look at the cluster in the
   * next second, and the original may go on or stop before.
   */
  private final Map<String, CommandLine> launching = new TreeMap<>();

  CarelessOperator(long seed, boolean oldRules) {
    random = new Random(new SplittableRandom(seed).nextLong());
    cluster = new SimCluster(oldRules, random);
    cluster.leader().setDownAfter(DOWN_AFTER_ROUNDS);
    steps = cluster.history();
    List<String> founders = ADDRESSES.subList(0, FOUNDERS);
    for (String address : ADDRESSES) {
      mounted.put(address, new SimDisk(cluster.nextNumber()));
      lines.put(
          address, new ArrayList<>(List.of(line(address, founders, SimCluster.TOKEN, false))));
    }
    founders.forEach(address -> start(address, linesOf(address).get(0)));
    pause(6);
  }

  SimCluster cluster() {
    return cluster;
  }

  void step() {
    String address = any(random.nextInt(3) > 0 ? ADDRESSES.subList(0, FOUNDERS) : ADDRESSES);
    switch (random.nextInt(16)) {
      case 0, 1 -> kill(address);
      case 2 -> ADDRESSES.forEach(this::kill);
      case 3, 4 -> start(address, any(linesOf(address)));
      case 5 ->
        ADDRESSES.stream()
            .filter(each -> disk(each).store != 0 && random.nextInt(4) > 0)
            .forEach(this::startAsBefore);
      case 6 -> start(address, newLine(address));
      case 7, 8 -> mount(address, new SimDisk(cluster.nextNumber()), "an empty disk");
      case 9 -> copy(address);
      case 10, 11 -> bringBack(address);
      case 12, 13, 14 -> changeMember(address);
      default -> changeFirewall(address);
    }
    pause(random.nextInt(5));
  }

  private void pause(int seconds) {
    steps.add("wait " + seconds);
    for (int i = 0; i < seconds; i++) {
      launching.forEach(this::run);
      launching.clear();
      cluster.tick();
    }
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private SimDisk disk(String address) {
    return Objects.requireNonNull(mounted.get(address));
  }

  private List<CommandLine> linesOf(String address) {
    return Objects.requireNonNull(lines.get(address));
  }

  private static CommandLine line(
      String address, List<String> listed, String token, boolean existing) {
    Map<Long, String> initial = new TreeMap<>();
    listed.forEach(each -> initial.put(initial.size() + 1L, each));
    return new CommandLine(
        address.substring(0, 1),
        new ClusterSettings(address, initial, token, List.of(), existing, false, ""));
  }

  private CommandLine newLine(String address) {
    String token =
        any(List.of(SimCluster.TOKEN, SimCluster.OTHER_TOKEN, ClusterSettings.DEFAULT_TOKEN));
    String other = any(ADDRESSES.stream().filter(each -> !each.equals(address)).toList());
    return switch (random.nextInt(3)) {
      case 0 ->
        new CommandLine(
            address.substring(0, 1),
            new ClusterSettings(address, Map.of(), token, List.of(other), false, false, ""));
      case 1 -> line(address, List.of(other, address), token, random.nextBoolean());
      default -> line(address, ADDRESSES, token, /* existing= */ true);
    };
  }

  private void kill(String address) {
    launching.remove(address);
    cluster.running().stream()
        .filter(server -> server.address().equals(address))
        .findFirst()
        .ifPresent(server -> {
          steps.add("kill " + address);
          cluster.kill(server);
        });
  }

  private void startAsBefore(String address) {
    start(address, linesOf(address).get(linesOf(address).size() - 1));
  }

  private void start(String address, CommandLine line) {
    kill(address);
    if (originals(disk(address)).findAny().isPresent()) {
      launching.put(address, line);
    } else {
      run(address, line);
    }
  }

  private void run(String address, CommandLine line) {
    if (isRecognizable(disk(address))) {
      linesOf(address).add(line);
      cluster.start(line, disk(address));
    }
  }

  private Stream<SimServer> originals(SimDisk copy) {
    return cluster.running().stream()
        .filter(other -> other.disk.identity.incarnation() == copy.identity.incarnation());
  }

  /**
   * An outdated copy of a directory looks like the original to all that have not heard of a later
   * generation, whatever the rules are. So the operator starts one only while the others have, and
   * can be reached; the manual names this limit.
   */
  private boolean isRecognizable(SimDisk disk) {
    List<SimDisk> others = mounted.values().stream()
        .filter(other -> other != disk && other.store != 0)
        .toList();
    boolean seesOriginal =
        originals(disk).allMatch(other -> other.is(StartState.ADMITTED) && cluster.isOpen());
    if (cluster.isNewest(disk)) {
      return seesOriginal
          && cluster.running().stream()
              .allMatch(other -> cluster.isNewest(other.disk)
                  || cluster.knowsSuccessor(disk, other.disk)
                  || disk.store == 0);
    }
    boolean onlyVoter = disk.log != null && disk.log.voters().size() == 1;
    boolean findsOthers = cluster.running().stream()
        .allMatch(
            other -> other.seat() == 0 || disk.identity.members().containsValue(other.address()));
    return !onlyVoter
        && findsOthers
        && cluster.isOpen()
        && cluster.running().stream().allMatch(other -> cluster.isNewest(other.disk))
        && others.stream()
            .filter(cluster::isNewest)
            .allMatch(other -> cluster.knowsSuccessor(other, disk));
  }

  private void mount(String address, SimDisk disk, String what) {
    kill(address);
    steps.add("mount " + what + " at " + address);
    if (disk(address).store != 0) {
      shelf.add(disk(address));
    }
    mounted.put(address, disk);
    startAsBefore(address);
  }

  private void copy(String address) {
    if (disk(address).membership.getGeneration() == 0) {
      return;
    }
    String target = any(ADDRESSES);
    if (target.equals(address)) {
      steps.add("keep a copy of " + address);
      shelf.add(disk(address).copy());
    } else {
      mount(target, disk(address).copy(), "a copy of " + address);
    }
  }

  private void bringBack(String address) {
    List<SimDisk> own = shelf.stream()
        .filter(disk -> disk.identity.members().getOrDefault(disk.seat, "").equals(address))
        .toList();
    if (!shelf.isEmpty()) {
      SimDisk disk = any(own.isEmpty() || random.nextInt(4) == 0 ? shelf : own);
      shelf.remove(disk);
      mount(address, disk, "the earlier disk " + disk.identity.incarnation());
    }
  }

  private void changeMember(String address) {
    if (cluster.placement().leader().isEmpty()) {
      return;
    }
    SimLeader leader = cluster.leader();
    ServerMember.Builder at = ServerMember.newBuilder().addPeerUrls("http://" + address);
    List<ServerMember> members = ServerMembers.of(leader.listing());
    Optional<ServerMember> there =
        members.stream().filter(member -> ServerMembers.isAt(member, address)).findFirst();
    if (there.isPresent()) {
      long id = there.get().getMemberId();
      steps.add("member remove " + address);
      if (leader.apply(rule -> rule.remove(id, leader::health)).getRefusal()
          == ChangeServerResponse.Refusal.NONE) {
        cluster.onRemoved(id);
      }
    } else if (random.nextInt(4) == 0) {
      long id = any(members).getMemberId();
      steps.add("member update " + id + " to " + address);
      leader.apply(rule -> rule.update(at.setMemberId(id).build()));
    } else {
      steps.add("member add " + address);
      leader.apply(rule -> rule.add(at.setMemberId(cluster.nextNumber()).build()));
    }
  }

  private void changeFirewall(String address) {
    if (!cluster.isOpen()) {
      steps.add("open all ports");
      cluster.openAll();
    } else if (cluster.running().stream().allMatch(server -> server.is(StartState.ADMITTED))) {
      List<String> callers = random.nextBoolean() ? ADDRESSES : List.of(any(ADDRESSES));
      steps.add("close the port of " + address + " for " + callers);
      callers.forEach(caller -> cluster.close(caller, address));
    }
  }
}

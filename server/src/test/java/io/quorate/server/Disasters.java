package io.quorate.server;

import io.quorate.model.Protocol;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.proto.RestoreConsent;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.server.SimServer.CommandLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Lets a simulated cluster of up to five servers suffer absences, drains and losses of data. The
 * operator follows docs/recovery.md, except that some restores are not declared.
 */
final class Disasters {
  private static final List<String> ADDRESSES =
      List.of("a:2380", "b:2380", "c:2380", "d:2380", "e:2380");
  private static final int RECOVERY_SECONDS = 15;

  private final Random random;
  private final SimCluster cluster;

  /** The directories of the members that the operator still has, by address. */
  private final Map<String, SimDisk> disks = new TreeMap<>();

  private final Map<Long, String> group = new TreeMap<>();
  private final List<String> drained = new ArrayList<>();
  private String rebuild = "";

  Disasters(long seed, boolean oldRules) {
    random = new Random(new SplittableRandom(seed).nextLong());
    cluster = new SimCluster(oldRules, random);
    ADDRESSES
        .subList(0, random.nextBoolean() ? 1 : 3)
        .forEach(at -> group.put(group.size() + 1L, at));
    for (String address : ADDRESSES.subList(0, 3 + random.nextInt(3))) {
      disks.put(address, new SimDisk(cluster.nextNumber()));
      start(address);
    }
    requireRunning();
  }

  SimCluster cluster() {
    return cluster;
  }

  /** Begins and ends with all members running. */
  void step() {
    switch (random.nextInt(7)) {
      case 0 -> drain();
      case 1 -> loseThePlacementDrivers();
      case 2, 3 -> restoreDeclared();
      case 4 -> restoreIdleVolumes();
      case 5 -> restoreBesideAnOriginal();
      default -> restoreUndeclared();
    }
  }

  private void drain() {
    cluster.running().stream()
        .filter(server -> server.seat() == 0 && disks.size() > 3)
        .findFirst()
        .ifPresent(server -> {
          begin("drain");
          cluster.leader().drain(server);
          cluster.kill(server);
          disks.remove(server.address());
          drained.add(server.address());
          pause(2);
        });
  }

  /** One server has been off, and the new PD runs there before the newer volumes start. */
  private void loseThePlacementDrivers() {
    List<String> survivors = shuffled(disks.keySet());
    survivors.removeAll(shuffled(group.values()).subList(0, group.size() / 2 + 1));
    if (survivors.isEmpty()) {
      return;
    }
    begin("rebuild");
    ClusterImage lost = cluster.placement().state().image();
    kill(survivors.get(0));
    pause(random.nextInt(4));
    killAll();
    disks.keySet().retainAll(survivors);
    List<StoreDescriptor> stores = disks.values().stream()
        .map(disk -> Objects.requireNonNull(lost.stores().get(new StoreId(disk.store))))
        .toList();
    cluster.beginRebuild(ClusterImage.EMPTY
        .with(new RestoreCluster(
            1, Protocol.FEATURE_LEVEL_MAX, lost.lastStoreId(), 1, lost.marks(), stores))
        .image());
    cluster.onLoss(disks.values());
    group.clear();
    group.put(1L, survivors.get(0));
    rebuild = "rebuild-" + cluster.nextNumber();
    for (String address : survivors) {
      SimDisk disk = disk(address);
      disk.identity = new StartRule(settings(address), ServerMember.getDefaultInstance())
          .resume(disk.identity, /* lacksPlacementData= */ false);
      disk.seat = 0;
      disk.term = 0;
      disk.log = null;
      // The model's writes are in PD's log.
      disk.data = null;
      start(address);
      pause(random.nextInt(6));
    }
    pause(5);
    cluster.check(
        cluster.running().stream().filter(SimServer::hasStarted).count() == disks.size(),
        Finding.RECOVERY_BLOCKED);
    cluster.finishRebuild();
    requireRunning();
  }

  private void restoreDeclared() {
    begin("declared restore");
    Map<String, SimDisk> originals = replaceBySnapshots(/* restarts= */ true);
    List<String> lost = new ArrayList<>(unreachableMembers(originals));
    Optional<String> leftOut = shuffled(disks.keySet()).stream()
        .filter(address -> disks.size() > 3 && !group.containsValue(address))
        .filter(any -> random.nextBoolean())
        .findFirst();
    leftOut.ifPresent(address -> {
      disks.remove(address);
      lost.add(name(address));
    });
    for (String address : shuffled(disks.keySet())) {
      cluster.check(
          cluster.running().stream().noneMatch(SimServer::hasStarted),
          Finding.NEWEST_VOLUME_UNUSED);
      startDeclared(address, lost);
      pause(random.nextInt(8));
    }
    requireRunning();
    String address = leftOut.orElse(shuffled(disks.keySet()).get(0));
    returnOlderEpoch(address, Objects.requireNonNull(originals.get(address)));
  }

  private void startDeclared(String address, List<String> lost) {
    disk(address).consent = Optional.of(RestoreConsent.newBuilder()
        .setGenerationNonce(disk(address).membership.getGenerationNonce())
        .addAllLostServers(lost)
        .build());
    start(address);
  }

  /** A server that is named as lost still runs behind a broken link, with the newest log. */
  private void restoreBesideAnOriginal() {
    if (group.size() == 1) {
      return;
    }
    begin("running original");
    String isolated = shuffled(group.values()).get(0);
    Map<String, SimDisk> snapshots = new TreeMap<>();
    disks.forEach((address, disk) -> snapshots.put(address, disk.copy()));
    restartAll();
    restartAll();
    for (String other : ADDRESSES) {
      cluster.close(isolated, other);
      cluster.close(other, isolated);
    }
    cluster.onLoss(snapshots.values());
    disks.putAll(snapshots);
    disks.remove(isolated);
    disks.keySet().forEach(this::kill);
    disks.keySet().forEach(address -> startDeclared(address, unreachableMembers(disks)));
    requireRunning();

    cluster.openAll();
    cluster.placement().elect(server(isolated).stream().toList());
    pause(3);

    cluster.check(server(isolated).isEmpty(), Finding.COPY_TOOK_OVER);
    kill(isolated);
    disks.put(isolated, new SimDisk(cluster.nextNumber()));
    start(isolated);
    requireRunning();
  }

  /** The operator knows which servers were lost in earlier disasters, but names no drained one. */
  private List<String> unreachableMembers(Map<String, SimDisk> known) {
    return ADDRESSES.stream()
        .filter(address -> !known.containsKey(address) && !drained.contains(address))
        .map(Disasters::name)
        .toList();
  }

  /** A directory of the discarded history turns up, and all servers restart. */
  private void returnOlderEpoch(String address, SimDisk original) {
    if (group.containsValue(address) && group.size() == 1) {
      // No other server could prevent its election.
      return;
    }
    begin("disk of an older epoch");
    killAll();
    disks.keySet().stream().filter(other -> !other.equals(address)).forEach(this::start);
    cluster.start(line(address), original);
    pause(RECOVERY_SECONDS);
    cluster.check(
        cluster.running().stream()
            .noneMatch(server -> server.disk == original && server.hasStarted()),
        Finding.COPY_TOOK_OVER);
    kill(address);
    if (disks.containsKey(address)) {
      start(address);
    }
    requireRunning();
  }

  /** Without writes between the snapshots, the servers need no command. */
  private void restoreIdleVolumes() {
    if (unreachableMembers(disks).stream().anyMatch(this::isRecorded)) {
      return;
    }
    begin("idle restore");
    cluster.setWriting(false);
    pause(1);
    replaceBySnapshots(/* restarts= */ false);
    cluster.setWriting(true);
    cluster.setPatient(true);
    List<String> order = shuffled(disks.keySet());
    order.stream().skip(1).forEach(this::start);
    pause(random.nextInt(2));
    start(order.get(0));
    requireRunning();
    cluster.setPatient(false);
  }

  private boolean isRecorded(String name) {
    return cluster.leader().listing().getServersList().stream()
        .anyMatch(server -> server.getName().equals(name));
  }

  /** All but one volume go back to one moment, and start. The last one comes late. */
  private void restoreUndeclared() {
    String late = shuffled(disks.keySet()).get(0);
    if (disks.size() < 3 || (group.containsValue(late) && group.size() == 1)) {
      return;
    }
    begin("late volume");
    Map<String, SimDisk> snapshots = new TreeMap<>();
    disks.forEach((address, disk) -> snapshots.put(address, disk.copy()));
    for (int run = random.nextInt(3); run > 0; run--) {
      restartAll();
    }
    pause(2 + random.nextInt(4));
    killAll();
    SimDisk newest = disk(late);
    disks.putAll(snapshots);
    disks.remove(late);
    cluster.onLoss(disks.values());
    disks.keySet().forEach(this::start);
    requireRunning();
    pause(random.nextInt(20));
    for (int round = 0; round < 2; round++) {
      if (round > 0 || random.nextBoolean()) {
        killAll();
      }
      cluster.start(line(late), newest);
      pause(random.nextInt(5));
      shuffled(disks.keySet()).stream()
          .filter(address -> server(address).isEmpty())
          .forEach(this::start);
      requireRunning();
    }
    // The manual replaces the late directory.
    kill(late);
    disks.put(late, new SimDisk(cluster.nextNumber()));
    start(late);
    requireRunning();
  }

  /** Takes the snapshots one after the other, and mounts them. Returns the originals. */
  private Map<String, SimDisk> replaceBySnapshots(boolean restarts) {
    Map<String, SimDisk> snapshots = new TreeMap<>();
    for (String address : shuffled(disks.keySet())) {
      snapshots.put(address, disk(address).copy());
      if (restarts && random.nextInt(4) == 0) {
        restartAll();
      }
      pause(restarts ? random.nextInt(4) : 3);
    }
    pause(3);
    killAll();
    Map<String, SimDisk> originals = new TreeMap<>(disks);
    disks.putAll(snapshots);
    cluster.onLoss(disks.values());
    return originals;
  }

  private void restartAll() {
    killAll();
    disks.keySet().forEach(this::start);
    requireRunning();
  }

  private void requireRunning() {
    for (int second = 0; second < 2 * RECOVERY_SECONDS && !isRunning(); second++) {
      pause(1);
    }
    if (!isRunning()) {
      cluster
          .running()
          .forEach(server -> cluster.history().add(server + " " + server.waitsBecause));
    }
    cluster.check(isRunning(), Finding.RECOVERY_BLOCKED);
    pause(4);
  }

  private boolean isRunning() {
    return disks.keySet().stream()
        .allMatch(address -> server(address)
            .filter(server -> server.is(StartState.ADMITTED)
                && server.disk.identity.placement() != Placement.INVITED)
            .isPresent());
  }

  private void begin(String event) {
    cluster.history().add(event);
    cluster.reached(event);
  }

  private void pause(int seconds) {
    for (int i = 0; i < seconds && cluster.findings().isEmpty(); i++) {
      cluster.tick();
    }
  }

  private List<String> shuffled(Collection<String> addresses) {
    List<String> all = new ArrayList<>(addresses);
    Collections.shuffle(all, random);
    return all;
  }

  private SimDisk disk(String address) {
    return Objects.requireNonNull(disks.get(address));
  }

  private static String name(String address) {
    return address.substring(0, 1);
  }

  /** The option of a rebuild is given only to the servers that have taken part in it. */
  private ClusterSettings settings(String address) {
    boolean isNew = disks.containsKey(address) && disk(address).store == 0;
    return new ClusterSettings(
        address, group, SimCluster.TOKEN, List.of(), false, false, isNew ? "" : rebuild);
  }

  private CommandLine line(String address) {
    return new CommandLine(name(address), settings(address));
  }

  private void start(String address) {
    cluster.start(line(address), disk(address));
  }

  private Optional<SimServer> server(String address) {
    return cluster.running().stream()
        .filter(server -> server.address().equals(address))
        .findFirst();
  }

  private void kill(String address) {
    server(address).ifPresent(cluster::kill);
  }

  private void killAll() {
    ADDRESSES.forEach(this::kill);
  }
}

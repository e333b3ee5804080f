package io.quorate.placement.node.member;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Protocol;
import io.quorate.placement.node.group.SettingsHost;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.PlacementMember;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.DiskSpaceLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the state of this member's disk and the known addresses to the other PD members, and
 * transfers the leadership while the disk is full. Owned by the node. Uses its own thread;
 * {@link #disks} is thread-safe.
 */
public final class MemberDiskLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDiskLoop.class);
  private static final int CLOSE_SECONDS = 10;
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** Older reports are ignored: the member may be down. */
  private static final long REPORT_AGE_NANOS = Duration.ofSeconds(5).toNanos();

  private record Report(MemberDisk disk, long atNanos) {}

  private final long self;
  private final DiskSpaceLoop space;
  private final MemberAddresses addresses;
  private final Supplier<Membership> membership;
  private final BooleanSupplier joining;
  private final RaftHost host;
  private final SettingsHost settings;
  private final Map<Long, Report> reports = new ConcurrentHashMap<>();
  private final Set<Long> diverged = ConcurrentHashMap.newKeySet();
  private final TaskScheduler thread;

  /**
   * For one member.
   *
   * @param joining whether this member does not vote yet
   */
  public MemberDiskLoop(
      long self,
      DiskSpaceLoop space,
      MemberAddresses addresses,
      Supplier<Membership> membership,
      BooleanSupplier joining,
      RaftHost host,
      SettingsHost settings) {
    this.settings = settings;
    this.self = self;
    this.space = space;
    this.addresses = addresses;
    this.membership = membership;
    this.joining = joining;
    this.host = host;
    this.thread = new TaskScheduler("pd-" + self + "-member-disks");
    host.setStoreMessageListener(this::onHeartbeat);
  }

  /**
   * Starts the thread.
   *
   * @param moveLeadership receives the members with free space while this member's disk is full;
   *     must do nothing on a follower
   */
  public void start(Consumer<Set<Long>> moveLeadership) {
    thread
        .task("check of the PD members' disks", () -> sendHeartbeat(moveLeadership))
        .every(PERIOD)
        .wake();
  }

  private void onHeartbeat(long from, byte[] message) {
    try {
      MemberDisk disk = MemberDisk.parseFrom(message);
      if (disk.getMemberId() == from) {
        addresses.onHeartbeat(disk);
        diverged.remove(from);
        reports.put(from, new Report(disk, System.nanoTime()));
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("PD member sent an invalid message: from_pd={} cause={}", from, e.getMessage());
    }
  }

  /** Remembers until its next report that a member has another history. Thread-safe. */
  void onDiverged(long member) {
    diverged.add(member);
  }

  boolean hasDiverged(long member) {
    return diverged.contains(member);
  }

  private void sendHeartbeat(Consumer<Set<Long>> moveLeadership) {
    reportNow();
    settings.onMembers(
        self,
        membership.get().voters().stream().map(ReplicaId::store).collect(Collectors.toSet()),
        heartbeats());
    Set<Long> withSpace = withSpace(disks());
    if (space.isFull() && !withSpace.isEmpty()) {
      moveLeadership.accept(withSpace);
    }
  }

  /** Sends this member's state to the others. Thread-safe. */
  void reportNow() {
    Map<Long, String> contacts = addresses.contacts(membership.get());
    MemberDisk.Builder heartbeat =
        own().toBuilder().setClientAddress(addresses.clientPort(self).orElse(""));
    contacts.forEach((id, address) ->
        heartbeat.addAddresses(PlacementMember.newBuilder().setMemberId(id).setAddress(address)));
    byte[] message = heartbeat.build().toByteArray();
    for (long member : contacts.keySet()) {
      if (member != self) {
        host.sendStoreMessage(member, message);
      }
    }
  }

  static Set<Long> withSpace(Collection<MemberDisk> disks) {
    return disks.stream()
        .filter(disk -> !disk.getFull() && !disk.getStalled() && !disk.getJoining())
        .map(MemberDisk::getMemberId)
        .collect(Collectors.toSet());
  }

  private MemberDisk own() {
    return MemberDisk.newBuilder()
        .setMemberId(self)
        .setCapacity(space.space().capacity())
        .setAvailable(space.space().available())
        .setReserve(space.reserve())
        .setFull(space.isFull())
        .setStalled(!host.diskStall().isEmpty())
        .setJoining(joining.getAsBoolean())
        .setFeatureLevel(Protocol.FEATURE_LEVEL_MAX)
        .setOptions(settings.own())
        .build();
  }

  /**
   * Returns the disks of the members that reported lately, ordered by id. Their options may name
   * tenants, and are left out.
   */
  public List<MemberDisk> disks() {
    Set<Long> members = MemberAddresses.ids(membership.get());
    return heartbeats().stream()
        .filter(disk -> members.contains(disk.getMemberId()))
        .map(disk -> disk.toBuilder().clearOptions().build())
        .toList();
  }

  /** Like {@link #disks}, with this process and others that are not members. */
  public List<MemberDisk> heartbeats() {
    long now = System.nanoTime();
    reports.values().removeIf(report -> now - report.atNanos() > REPORT_AGE_NANOS);
    reports.put(self, new Report(own(), now));
    return reports.values().stream()
        .map(Report::disk)
        .sorted(Comparator.comparingLong(MemberDisk::getMemberId))
        .toList();
  }

  /** Returns the other placement drivers whose last report has arrived within this time. */
  public Set<Long> reportedWithin(Duration time) {
    long now = System.nanoTime();
    return reports.entrySet().stream()
        .filter(report ->
            report.getKey() != self && now - report.getValue().atNanos() <= time.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
  }
}

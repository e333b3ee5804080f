package io.quorate.placement.node.member;

import io.quorate.concurrent.TaskScheduler;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.MemberDisk;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Moves PD's leadership to a member in the preferred zone. Owned by the node. Uses its own thread.
 */
public final class PreferredZoneLoop implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** A member that has just handed over because it stops still looks fit for a moment. */
  private static final int CHECKS_BEFORE_TRANSFER = 4;

  private final PlacementGroup group;
  private final Supplier<List<MemberDisk>> disks;
  private final Consumer<Set<Long>> handOver;
  private final TaskScheduler thread;
  private int checks;

  /**
   * Starts the thread.
   *
   * @param disks of the members that reported lately
   * @param handOver transfers the leadership to one of the members
   */
  public PreferredZoneLoop(
      PlacementGroup group, Supplier<List<MemberDisk>> disks, Consumer<Set<Long>> handOver) {
    this.group = group;
    this.disks = disks;
    this.handOver = handOver;
    this.thread = new TaskScheduler("pd-" + group.log().self().store() + "-zone");
    thread.task("check of the PD leader's zone", this::check).every(PERIOD);
  }

  private void check() {
    Optional<String> zone =
        group.settings().current().schedule().preferredZones().ofCluster();
    if (zone.isEmpty()) {
      return;
    }
    Set<Long> successors =
        new HashSet<>(new ZoneRule(zone.get(), group.registry().stores().orElse(List.of()))
            .successors(group.log().self().store(), group.addresses()));
    successors.retainAll(MemberDiskLoop.withSpace(disks.get()));
    checks = successors.isEmpty() ? 0 : checks + 1;
    if (checks == CHECKS_BEFORE_TRANSFER) {
      checks = 0;
      handOver.accept(successors);
    }
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(5));
  }
}

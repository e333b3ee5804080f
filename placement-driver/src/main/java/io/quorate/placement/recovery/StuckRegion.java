package io.quorate.placement.recovery;

import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import java.util.List;
import java.util.Optional;

/**
 * A region that lost the majority of its voters.
 *
 * @param region newest known descriptor
 * @param survivors the most up-to-date one first
 * @param writesMayBeLost whether acknowledged writes may be missing on all survivors
 * @param detail why the region cannot continue or what it waits for; empty if it can continue
 * @param order command that continues the region; only if it is recoverable
 */
public record StuckRegion(
    RegionDescriptor region,
    State state,
    List<Survivor> survivors,
    boolean writesMayBeLost,
    String detail,
    Optional<Order> order) {
  /** What can be done for the region. */
  public enum State {
    WAITING,
    RECOVERABLE,
    GONE,
    BLOCKED
  }

  /**
   * Command for the store of the first survivor.
   *
   * @param expected epoch that the survivor must have; with another one it ignores the command
   * @param voters the only members afterwards
   * @param least minimum epoch of the region afterwards
   */
  public record Order(RegionEpoch expected, List<Peer> voters, RegionEpoch least) {}

  public StuckRegion {
    survivors = List.copyOf(survivors);
  }
}

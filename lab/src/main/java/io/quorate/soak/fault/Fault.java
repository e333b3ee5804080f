package io.quorate.soak.fault;

import io.quorate.soak.network.LinkFault;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Faults that the soak test injects under load. */
public enum Fault {
  /** SIGKILL of a store that leads a region. */
  KILL_STORE,
  /** SIGKILL of all stores at once. */
  KILL_STORES,
  /** SIGKILL of all stores and placement drivers at once. */
  KILL_ALL,
  /** SIGSTOP of a store that leads a region for longer than its election timeout, then SIGCONT. */
  PAUSE_STORE,
  /** SIGKILL of the PD leader. */
  KILL_PD_LEADER,
  /** SIGSTOP of the PD leader for longer than its election timeout, then SIGCONT. */
  PAUSE_PD_LEADER,
  /** Power cut of a store that leads a region: it loses what it has not synced. */
  POWER_CUT_STORE,
  /** Power cut of the PD leader. */
  POWER_CUT_PD_LEADER,
  /** Power cut of all stores and placement drivers at once. */
  POWER_CUT_ALL,
  /** All writes of a store that leads a region hang. The other stores must take over. */
  STALL_STORE_DISK,
  /** All writes of the PD leader hang. */
  STALL_PD_LEADER_DISK,
  /**
   * Nothing passes between the leader of a region or of PD and another process, which may be the
   * clients.
   */
  CUT_LINK,
  /** The same in one direction. */
  ONE_WAY_LINK,
  /** A round trip on such a link takes 200 ms. */
  SLOW_LINK,
  /** Such a link loses 5 % of its packets. */
  LOSSY_LINK,
  /**
   * All requests of the clients to the stores are held back, and arrive at the end of the fault.
   */
  LATE_REQUESTS,
  /** The same for the responses, so the stores execute what the clients take for lost. */
  LATE_RESPONSES;

  /** Returns the faults that need neither {@link LoopDisks} nor a network. */
  public static List<Fault> ofProcesses() {
    return Stream.of(values())
        .filter(fault -> !fault.needsLoopDisks() && fault.ofLink().isEmpty())
        .toList();
  }

  /** Returns what happens to a link; empty if the fault is one of a process. */
  public Optional<LinkFault> ofLink() {
    return switch (this) {
      case CUT_LINK -> Optional.of(LinkFault.CUT);
      case ONE_WAY_LINK, LATE_REQUESTS, LATE_RESPONSES -> Optional.of(LinkFault.ONE_WAY);
      case SLOW_LINK -> Optional.of(LinkFault.DELAY);
      case LOSSY_LINK -> Optional.of(LinkFault.LOSS);
      default -> Optional.empty();
    };
  }

  /** Returns whether the fault leaves the clients no way to the stores. */
  public boolean holdsClients() {
    return this == LATE_REQUESTS || this == LATE_RESPONSES;
  }

  public boolean needsLoopDisks() {
    return cutsPower() || stallsDisk();
  }

  boolean pauses() {
    return this == PAUSE_STORE || this == PAUSE_PD_LEADER;
  }

  boolean cutsPower() {
    return this == POWER_CUT_STORE || this == POWER_CUT_PD_LEADER || this == POWER_CUT_ALL;
  }

  public boolean stallsDisk() {
    return this == STALL_STORE_DISK || this == STALL_PD_LEADER_DISK;
  }
}

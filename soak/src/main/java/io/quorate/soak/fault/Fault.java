package io.quorate.soak.fault;

import java.util.List;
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
  STALL_PD_LEADER_DISK;

  /** Returns the faults that need no {@link LoopDisks}. */
  public static List<Fault> ofProcesses() {
    return Stream.of(values())
        .filter(fault -> !fault.cutsPower() && !fault.stallsDisk())
        .toList();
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

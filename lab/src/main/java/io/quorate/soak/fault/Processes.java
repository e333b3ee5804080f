package io.quorate.soak.fault;

import io.quorate.soak.network.FaultyNetwork;
import java.util.List;
import java.util.Optional;

/**
 * Cluster of processes for fault injection. Each process has a name, and can be killed, paused and
 * restarted.
 */
public interface Processes {
  /** The name of this process, with all its clients, in the {@link #network}. */
  String CLIENTS = "clients";

  /** Returns the PD addresses in the format of the option {@code --pd}. */
  String pdAddresses();

  List<String> stores();

  /**
   * Returns the names by member id. A server is among both the stores and the placement drivers.
   */
  List<String> pds();

  /** Returns the name of the store with this client address. */
  String storeAt(String clientAddress);

  /** Kills all the processes at once with SIGKILL, and waits until they have exited. */
  void kill(List<String> names);

  /** Like {@link #kill}, right after an action that may already end some of the processes. */
  default void killAfter(List<String> names, Runnable action) {
    action.run();
    kill(names);
  }

  /** Returns the disks of the processes; empty if their data is in ordinary directories. */
  default Optional<LoopDisks> disks() {
    return Optional.empty();
  }

  /** Returns the links between the processes; empty if they connect directly. */
  default Optional<FaultyNetwork> network() {
    return Optional.empty();
  }

  /** Pauses the process with SIGSTOP. */
  void pause(String name);

  /** Resumes the process with SIGCONT. */
  void resume(String name);

  /** Starts all processes that are not running. Does not wait until they are ready. */
  void startMissing();

  /** Like {@link #startMissing}, for these processes only. */
  void start(List<String> names);

  /** Returns the problems that the store reports for itself or its regions, or an empty string. */
  String problem(String store);

  /** Returns the client address of a store, or the address of a placement driver. */
  String address(String name);
}

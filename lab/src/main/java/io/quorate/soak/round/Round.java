package io.quorate.soak.round;

import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.FaultHost;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.ChangeLoop;
import io.quorate.soak.load.Disturbances;
import io.quorate.soak.load.MapLoop;
import io.quorate.soak.load.RegionChangeGenerator;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Disturbs a cluster for one round of a soak test: it injects faults, changes regions and checks
 * the region map. The test adds its own load and checks. Owned by one thread.
 */
public final class Round implements AutoCloseable {
  private final Findings findings;
  private final Disturbances disturbances = new Disturbances();
  private final FaultHost host;
  private final MapLoop map;
  private final ChangeLoop changes;

  /**
   * Starts the changes of regions and the checks of the map.
   *
   * @param recoveryMax maximum time that a range may have no region in the map, and that a fault
   *     waits for a leader
   * @param findings receives the counters and violations when the round is closed
   */
  public Round(
      Processes processes,
      long seed,
      ChangeLoop.Quota quota,
      RegionChangeGenerator draw,
      Duration recoveryMax,
      Findings findings) {
    this.findings = findings;
    this.host = new FaultHost(processes, seed, recoveryMax);
    this.map = new MapLoop(processes.pdAddresses(), recoveryMax);
    this.changes = new ChangeLoop(processes.pdAddresses(), quota, map, draw, disturbances, seed);
  }

  /**
   * Injects a fault, and reverts it after the given time.
   *
   * @param recovery receives the names of the affected processes, and returns when the cluster has
   *     recovered
   */
  public void inject(Fault fault, Duration down, Consumer<List<String>> recovery) {
    disturb(host -> {
      List<String> struck = host.inject(fault);
      Waits.pause(down);
      host.heal(fault, struck);
      recovery.accept(struck);
    });
  }

  /** Runs an action that injects faults, and records its time as a disturbance. */
  public void disturb(Consumer<FaultHost> action) {
    Runnable end = disturbances.begin();
    action.accept(host);
    end.run();
  }

  public Disturbances disturbances() {
    return disturbances;
  }

  public MapLoop map() {
    return map;
  }

  public ChangeLoop changes() {
    return changes;
  }

  @Override
  public void close() {
    changes.close();
    map.close();
    host.close();
    findings.counts().putAll(changes.counts());
    findings.counts().putAll(map.counts());
    findings.violations().addAll(changes.failures());
    findings.violations().addAll(map.violations());
  }
}

package io.quorate.region.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.RequestMemory;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.ApplyHook;
import io.quorate.region.serve.PermissionHook;
import io.quorate.region.serve.RegionListener;
import io.quorate.region.serve.SpaceGate;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Dependencies that a store provides to its engine.
 *
 * @param raft creates the Raft host on the engine's database; the engine closes it
 * @param oracle creates the oracle from the highest revision in the store's own data; the caller
 *     closes it after the engine
 * @param permissions checks each request at admission
 * @param listener notified of leadership changes and failures
 * @param applyHook receives applied writes
 * @param metrics registry for the engine's metrics
 * @param space determines which regions refuse writes because disk space ran out
 * @param memory accounts of the process
 */
@SuppressWarnings("deprecation") // Released hooks keep working.
public record EngineParts(
    Function<RaftDatabase, RaftHost> raft,
    LongFunction<Oracle> oracle,
    PermissionHook permissions,
    RegionListener listener,
    ApplyHook applyHook,
    MeterRegistry metrics,
    SpaceGate space,
    RequestMemory memory) {
  /** Creates the dependencies of an engine with accounts of its own. */
  public EngineParts(
      Function<RaftDatabase, RaftHost> raft,
      LongFunction<Oracle> oracle,
      PermissionHook permissions,
      RegionListener listener,
      ApplyHook applyHook,
      MeterRegistry metrics,
      SpaceGate space) {
    this(raft, oracle, permissions, listener, applyHook, metrics, space, RequestMemory.ofHeap());
  }

  /** Creates the dependencies without hooks. */
  public EngineParts(
      Function<RaftDatabase, RaftHost> raft,
      LongFunction<Oracle> oracle,
      RegionListener listener,
      MeterRegistry metrics,
      SpaceGate space,
      RequestMemory memory) {
    this(raft, oracle, PermissionHook.ALLOW_ALL, listener, ApplyHook.NONE, metrics, space, memory);
  }

  /** Creates the dependencies of a store without disk space monitoring. */
  public EngineParts(
      Function<RaftDatabase, RaftHost> raft,
      LongFunction<Oracle> oracle,
      PermissionHook permissions,
      RegionListener listener,
      ApplyHook applyHook,
      MeterRegistry metrics) {
    this(raft, oracle, permissions, listener, applyHook, metrics, new SpaceGate());
  }
}

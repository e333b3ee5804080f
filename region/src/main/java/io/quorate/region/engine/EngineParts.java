package io.quorate.region.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.memory.RequestMemory;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.oracle.Oracle;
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
 * @param listener notified of leadership changes and failures
 * @param metrics registry for the engine's metrics
 * @param space determines which regions refuse writes because disk space ran out
 * @param memory accounts of the process
 */
public record EngineParts(
    Function<RaftDatabase, RaftHost> raft,
    LongFunction<Oracle> oracle,
    RegionListener listener,
    MeterRegistry metrics,
    SpaceGate space,
    RequestMemory memory) {}

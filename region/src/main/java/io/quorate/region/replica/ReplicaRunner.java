package io.quorate.region.replica;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.RegionId;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.host.Snapshots;
import io.quorate.region.command.EntryResult;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs the logs of a store's replicas, and the threads that create and remove them. */
interface ReplicaRunner {
  /** See {@link RaftHost#start}. */
  ReplicatedLog<EntryResult> start(ReplicaStateMachine machine);

  /** See {@link RaftHost#stop}. */
  void stop(RegionId region);

  /** Returns an executor that runs its tasks in order. They may block. */
  ExecutorService newThread(String name);

  /** Returns the runner of a server. */
  static ReplicaRunner on(RaftHost raft) {
    return new ReplicaRunner() {
      @Override
      public ReplicatedLog<EntryResult> start(ReplicaStateMachine machine) {
        GroupId group = new GroupId(machine.region().value());
        return raft.start(group, machine.self(), machine, Snapshots.ranges(machine));
      }

      @Override
      public void stop(RegionId region) {
        raft.stop(new GroupId(region.value()));
      }

      @Override
      public ExecutorService newThread(String name) {
        return Executors.newSingleThreadExecutor(DaemonThreads.named(name));
      }
    };
  }
}

package io.quorate.cli.server;

import io.quorate.memory.MemoryBudget;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * Options of processes with Raft groups and a data directory: placement drivers and stores. Filled
 * in by picocli.
 */
final class RaftProcessOptions {
  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description =
          "Data directory. It is created if it does not exist. Only one process can use it.")
  private Path dataDir = Path.of("");

  @Option(
      names = "--election-timeout",
      paramLabel = "TIME",
      defaultValue = "1s",
      description =
          "Time without heartbeats from a leader after which the others start an election. Default: ${DEFAULT-VALUE}.")
  private Duration electionTimeout = Duration.ZERO;

  @Option(
      names = "--raft-keepalive-timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description =
          "Time without a response to Raft messages after which a new connection is opened, 1s to 10m. Default: ${DEFAULT-VALUE}.")
  private Duration silence = Duration.ZERO;

  @Option(
      names = "--disk-stall-timeout",
      paramLabel = "TIME",
      defaultValue = "4s",
      description =
          "Time for a write or sync after which the process gives up its leaderships until the disk responds, at least 1s. A flush may take twice as long. Default: ${DEFAULT-VALUE}.")
  private Duration diskStallTimeout = Duration.ZERO;

  /** Returns the configuration of the process's database. */
  RaftDatabaseConfig database(MemoryBudget budget) {
    return ProcessMemory.database(budget, 1).withDiskStallTimeout(diskStallTimeout);
  }

  /** How long a Raft connection may owe responses. */
  Duration silence() {
    return silence;
  }

  Path dataDir() {
    return dataDir.toAbsolutePath().normalize();
  }

  Duration electionTimeout() {
    return electionTimeout;
  }
}

package io.quorate.soak.local;

import io.grpc.Server;
import io.quorate.cli.local.ClusterHost;
import io.quorate.cli.local.ClusterLayout;
import io.quorate.cli.local.JavaCommand;
import io.quorate.cli.local.ProcessHost;
import io.quorate.cli.server.ProcessMemory;
import io.quorate.file.Directories;
import io.quorate.file.OwnerOnly;
import io.quorate.memory.MemoryBudget;
import io.quorate.soak.member.Machines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Servers on loopback whose names and addresses change, each with its files in one directory.
 * Thread-safe.
 */
public final class LocalMachines implements Machines {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  private final ClusterHost cluster;
  private final ClusterLayout layout;
  private final Optional<Path> oldLauncher;

  /**
   * Prepares an empty directory.
   *
   * @param layout gives the ports, the shape and the settings
   * @param oldLauncher runs the servers of an older version
   */
  public LocalMachines(Path directory, ClusterLayout layout, Optional<Path> oldLauncher) {
    this.cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    this.layout = layout;
    this.oldLauncher = oldLauncher;
    try {
      OwnerOnly.createDirectories(cluster.directory());
      try (Stream<Path> files = Files.list(cluster.directory())) {
        if (files.anyMatch(Files::isDirectory)) {
          throw new IllegalArgumentException(
              directory + " has the data of a cluster: choose an empty --dir");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String clientAddress(int address) {
    return layout.storeAddress(address);
  }

  @Override
  public String peerUrl(int address) {
    return "http://" + layout.storePeerAddress(address);
  }

  @Override
  public void start(Server server) {
    ProcessHost process = cluster.process(server.name());
    try {
      Files.writeString(
          process.configFile(),
          ClusterHost.withoutOverridden(
              cluster.serverConfig(layout, server.name(), server.address(), server.initialCluster())
                  + (server.existing() ? "initial-cluster-state=existing\n" : "")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    JavaCommand java = server.old()
        ? new JavaCommand(List.of(oldLauncher.orElseThrow().toAbsolutePath().toString()))
        : JavaCommand.likeThisProcess();
    process.start(
        java.quorate(List.of("server", "run", "--config", process.configFile().toString())),
        MemoryBudget.ofOneAmong(
            MemoryBudget.Role.STORE, ADDRESSES, 0, ProcessMemory.machineBytes()));
  }

  @Override
  public void stop(Server server, boolean kill) {
    ProcessHost process = cluster.process(server.name());
    if (kill) {
      process.running().ifPresent(ProcessHandle::destroyForcibly);
    }
    process.stop(STOP_TIMEOUT);
  }

  @Override
  public void wipe(Server server) {
    Directories.delete(cluster.process(server.name()).dataDirectory());
  }
}

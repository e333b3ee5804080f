package io.quorate.soak.local;

import io.grpc.Server;
import io.quorate.cli.local.ClusterHost;
import io.quorate.cli.local.ClusterLayout;
import io.quorate.cli.local.JavaCommand;
import io.quorate.cli.local.ProcessHost;
import io.quorate.cli.server.ProcessMemory;
import io.quorate.client.ClientConfig;
import io.quorate.file.Directories;
import io.quorate.file.OwnerOnly;
import io.quorate.memory.MemoryBudget;
import io.quorate.model.HostPort;
import io.quorate.soak.member.Machines;
import io.quorate.soak.network.LocalProcesses;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Servers on loopback whose names and addresses change, each with its files in one directory. Their
 * connections pass through proxies in this process, which can close ports. Thread-safe.
 */
public final class LocalMachines implements Machines, AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  private static final String SPARE = "spare";

  private final ClusterHost cluster;
  private final ClusterLayout layout;
  private final Optional<Path> oldLauncher;
  private final LocalProcesses proxies = new LocalProcesses();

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
    start(cluster.process(server.name()), server, "");
  }

  private ProcessHandle start(ProcessHost process, Server server, String settings) {
    try {
      Files.writeString(
          process.configFile(),
          ClusterHost.withoutOverridden(cluster
                  .serverConfig(layout, process.name(), server.address(), server.initialCluster())
                  .replaceFirst("name=.*", "name=" + server.name())
              + settings
              + (server.existing() ? "initial-cluster-state=existing\n" : "")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    JavaCommand java = server.old()
        ? new JavaCommand(List.of(oldLauncher.orElseThrow().toAbsolutePath().toString()))
        : JavaCommand.likeThisProcess();
    return process.start(
        java.with(proxies.network().javaOptionsOf(process.name()))
            .quorate(List.of("server", "run", "--config", process.configFile().toString())),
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

  @Override
  public void closePeerPort(int address, Predicate<String> callers) {
    proxies.network().closePort(HostPort.parse(layout.storePeerAddress(address)).port(), callers);
  }

  @Override
  public void closeClientPort(int address) {
    proxies.network().closePort(HostPort.parse(clientAddress(address)).port(), any -> true);
  }

  @Override
  public void openPorts() {
    proxies.network().heal();
  }

  @Override
  public ClientConfig behindFirewall(ClientConfig config) {
    return proxies.client("client", config);
  }

  @Override
  public void copyToSpare(Server server) {
    copy(cluster.process(server.name()).dataDirectory(), cluster.process(SPARE).dataDirectory());
  }

  private static void copy(Path from, Path to) {
    try {
      Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
      if (Files.isDirectory(from)) {
        try (Stream<Path> files = Files.list(from)) {
          files.forEach(file -> copy(file, to.resolve(file.getFileName())));
        }
      }
    } catch (NoSuchFileException deleted) {
      // A running server deletes files, and the copy of an operator would lack them, too.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Optional<String> runOnSpare(Server server, String token, Duration timeout) {
    ProcessHost process = cluster.process(SPARE);
    ProcessHandle running = start(process, server, "initial-cluster-token=" + token + "\n");
    boolean ended = Waits.until(() -> !running.isAlive(), timeout);
    running.destroyForcibly();
    process.stop(STOP_TIMEOUT);
    Directories.delete(process.dataDirectory());
    return Optional.of(process.lastLogLine()).filter(any -> ended);
  }

  @Override
  public void close() {
    proxies.close();
  }
}

package io.quorate.lab.servers;

import java.util.List;
import picocli.CommandLine.Option;

/** How a benchmark starts its servers. Filled in by picocli. */
final class ServerOptions {
  @Option(
      names = "--launcher",
      paramLabel = "FILE",
      description = "bin/quorate of the servers. Default: that of this command.")
  private String launcher = System.getProperty("quorate.launcher", "quorate");

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = "Memory of each server, since they share one machine. Default: 2GiB.")
  private String memory = "2GiB";

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "First of the ports on loopback. Default: 24790.")
  private int basePort = 24790;

  List<String> program() {
    return program(launcher);
  }

  List<String> program(String otherLauncher) {
    return List.of(otherLauncher, "server", "run", "--memory=" + memory);
  }

  String launcher() {
    return launcher;
  }

  int basePort() {
    return basePort;
  }
}

package io.quorate.cli;

import static java.util.Objects.requireNonNull;

import io.quorate.cli.etcd.EtcdSettings;
import io.quorate.cli.server.ServerRunCommand;
import io.quorate.server.ServerConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Reads command lines of {@code quorate server run} without running them. */
public final class ServerLines {
  private ServerLines() {}

  /** Parses options that are separated by white space. */
  public static ServerConfig parse(
      String line, Map<String, String> environment, Consumer<String> warn) {
    List<String> arguments = List.of(("server run " + line).strip().split("\\s+", -1));
    CommandLine root = Quorate.commandLineFor(arguments);
    CommandLine run = requireNonNull(
        requireNonNull(root.getSubcommands().get("server")).getSubcommands().get("run"));
    Optional<ConfigFile> file = ConfigFile.named(arguments);
    file.ifPresent(config -> config.applyTo(run));
    root.parseArgs(
        new EtcdSettings(run.getCommandSpec(), file.map(ConfigFile::values).orElse(Map.of()), warn)
            .translate(arguments, environment)
            .toArray(String[]::new));
    return run.<ServerRunCommand>getCommand().config();
  }
}

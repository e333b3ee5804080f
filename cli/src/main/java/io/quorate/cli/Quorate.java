package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.etcd.EtcdSettings;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.local.DevCommand;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.StandardOutput;
import io.quorate.cli.server.CompilerPriority;
import io.quorate.cli.server.ServerRunCommand;
import io.quorate.cli.text.Quantities;
import io.quorate.cli.text.RawText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The command {@code quorate}. Runs on the main thread. */
@Command(
    name = "quorate",
    versionProvider = Version.class,
    mixinStandardHelpOptions = true,
    scope = ScopeType.INHERIT,
    description =
        "A replicated, multi-version key-value store with etcd's data model, sharded into many Raft groups.",
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:the result is negative (key not found, conditions not met, cluster not running)",
      "2:invalid command line",
      "3:the cluster could not be reached or did not respond in time; nothing was written",
      "4:the cluster rejected the request; nothing was written",
      "5:a write was sent but its outcome is unknown",
      "6:a process could not start (data directory, port, identity)",
      "7:standard output is closed or full; the command may have been executed",
      "8:the command failed after it had begun to write; the message says how to continue",
      "9:a local file could not be used, or an unexpected error; the command may have been executed"
    })
public final class Quorate implements Runnable {
  @Spec
  private CommandSpec spec;

  /** Created by picocli, which sets the fields. */
  @SuppressWarnings("NullAway.Init")
  Quorate() {}

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "a command is missing");
  }

  public static void main(String[] arguments) {
    if (isVersionRequest(List.of(arguments))) {
      // Without picocli and logging, which take most of the time of a start.
      System.out.println(Version.text());
      System.exit(System.out.checkError() ? ExitCode.OUTPUT_FAILED : ExitCode.OK);
    }
    Logging.configure(List.of(arguments));
    NameCache.shorten();
    if (isServer(List.of(arguments))) {
      CompilerPriority.start();
    }
    PrintWriter err = new PrintWriter(System.err, true, UTF_8);
    String[] typed;
    try {
      typed = RawText.ofProcessArguments(arguments);
    } catch (IllegalArgumentException e) {
      System.exit(usage(err, String.valueOf(e.getMessage())));
      return;
    }
    int exitCode = ExitCode.FAILED;
    try {
      exitCode = execute(new StandardOutput(), err, typed);
    } catch (RuntimeException | Error e) {
      // The JVM would exit with 1, which means a negative result.
      err.println("quorate: unexpected: " + e);
      e.printStackTrace(err);
    }
    System.exit(exitCode);
  }

  /** Executes one command line and returns its exit code. */
  public static int execute(PrintWriter out, PrintWriter err, String... arguments) {
    return execute(out, err, System.getenv(), List.of(arguments));
  }

  static int execute(
      PrintWriter out, PrintWriter err, Map<String, String> environment, List<String> typed) {
    List<String> arguments = withStandardHelp(typed);
    CommandLine root = commandLineFor(arguments).setOut(out).setErr(err);
    CommandLine chosen = chosen(root, arguments);
    boolean server = chosen.getCommandSpec().findOption(ConfigFile.OPTION) != null;
    // Elsewhere, an argument that starts with @ is a key or a value.
    root.setExpandAtFiles(server);
    Consumer<String> warn = warning -> err.println("quorate: warning: " + warning);
    boolean likeEtcd = chosen.getCommand() instanceof ServerRunCommand;
    if ((server && !likeEtcd) || chosen.getCommand() instanceof DevCommand) {
      EtcdNames.serverWarnings(environment, chosen.getCommandSpec()).forEach(warn);
    }
    Optional<ConfigFile> file;
    List<String> options =
        likeEtcd ? ShortHelp.select(chosen.getCommandSpec(), arguments) : arguments;
    try {
      Suggestions.requireKnownCommand(chosen, arguments);
      if (!server) {
        requireNoEmptySwitch(chosen.getCommandSpec(), arguments);
      }
      file = server ? ConfigFile.named(arguments) : Optional.empty();
      file.ifPresent(config -> config.applyTo(chosen).forEach(warn));
      if (server) {
        options = withEtcdSettings(
            chosen, options, environment, file.map(ConfigFile::values).orElse(Map.of()), warn);
      }
    } catch (IllegalArgumentException e) {
      return usage(err, String.valueOf(e.getMessage()));
    }
    root.setParameterExceptionHandler((failure, _) -> usage(
        err,
        file.flatMap(config -> config.origin(failure)).orElse("")
            + Suggestions.explain(failure, arguments)));
    int exitCode = root.execute(options.toArray(String[]::new));
    if (exitCode == ExitCode.OK && out.checkError()) {
      err.println("quorate: " + Output.FAILED.message());
      return Output.FAILED.exitCode();
    }
    if (exitCode == ExitCode.UNAVAILABLE || exitCode == ExitCode.REFUSED) {
      EtcdNames.clientWarnings(environment).forEach(warn);
    }
    return exitCode;
  }

  /**
   * Only a server applies etcd's settings. Other processes refuse to start without one that
   * restricts access.
   */
  private static List<String> withEtcdSettings(
      CommandLine chosen,
      List<String> arguments,
      Map<String, String> environment,
      Map<String, String> configured,
      Consumer<String> warn) {
    if (chosen.getCommand() instanceof ServerRunCommand) {
      return new EtcdSettings(chosen.getCommandSpec(), configured, warn)
          .translate(arguments, environment);
    }
    EtcdNames.requireNoLostRestriction(
        environment,
        chosen.getCommandSpec(),
        option -> configured.containsKey(option)
            || arguments.stream().anyMatch(word -> word.split("=", 2)[0].equals(option)));
    return arguments;
  }

  /**
   * picocli takes the empty value of {@code --prefix=}, as an unset variable leaves it, for the
   * next argument.
   */
  private static void requireNoEmptySwitch(CommandSpec command, List<String> arguments) {
    for (String word : arguments.stream().takeWhile(word -> !word.equals("--")).toList()) {
      OptionSpec option = word.endsWith("=")
          ? command.optionsMap().get(word.substring(0, word.length() - 1))
          : null;
      if (option != null && option.typeInfo().isBoolean()) {
        throw new IllegalArgumentException(option.longestName() + " takes no value: remove the =");
      }
    }
  }

  /** Returns the command line with all commands. */
  static CommandLine commandLine() {
    return commandLine(name -> true, Tools.available());
  }

  /** Returns the command line with the commands that a release has. */
  static CommandLine commandLineOfRelease() {
    return commandLine(name -> true, Tools.OF_RELEASE);
  }

  /** Builds only the named command, unless the arguments ask for a list of all. */
  static CommandLine commandLineFor(List<String> arguments) {
    String first = arguments.isEmpty() ? "" : arguments.get(0);
    return first.equals("completion") || (first.startsWith("-") && !isVersionRequest(arguments))
        ? commandLine()
        : commandLine(first::equals, Tools.available());
  }

  private static CommandLine commandLine(Predicate<String> wanted, Tools tools) {
    CommandLine root = new CommandLine(new Quorate());
    Commands.addTo(root, wanted, tools);

    return root.setUsageHelpAutoWidth(true)
        .setHelpFactory(NotationOptions::help)
        .setAbbreviatedOptionsAllowed(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.AUTO))
        .registerConverter(Duration.class, Quantities::duration)
        .setExecutionExceptionHandler((failure, at, parsed) -> {
          Failure what =
              startsProcesses(at.getCommandSpec()) ? Failure.ofStart(failure) : Failure.of(failure);
          at.getErr()
              .println("quorate: " + oneLine(what.message())
                  + Suggestions.login(what.message(), at.getCommandSpec()));
          return what.exitCode();
        });
  }

  private static boolean startsProcesses(CommandSpec command) {
    return command.findOption(ConfigFile.OPTION) != null
        || command.qualifiedName().matches("quorate (dev|console|cluster start|lock|soak)");
  }

  private static boolean isServer(List<String> arguments) {
    return String.join(" ", arguments).matches("(?s)(dev|(server|store|pd|gateway) run)( .*)?");
  }

  private static boolean isVersionRequest(List<String> arguments) {
    return arguments.size() == 1
        && List.of("--version", "-V", "version").contains(arguments.get(0));
  }

  /** Replaces {@code help COMMAND} and {@code version} by the options for them. */
  private static List<String> withStandardHelp(List<String> arguments) {
    if (isVersionRequest(arguments)) {
      return List.of("--version");
    }
    if (arguments.isEmpty() || !arguments.get(0).equals("help")) {
      return arguments;
    }
    List<String> command = new ArrayList<>(arguments.subList(1, arguments.size()));
    command.removeIf(word -> word.startsWith("-"));
    command.add("--help");
    return List.copyOf(command);
  }

  private static CommandLine chosen(CommandLine root, List<String> arguments) {
    CommandLine command = root;
    for (String argument : arguments) {
      CommandLine sub = command.getSubcommands().get(argument);
      if (sub == null) {
        break;
      }
      command = sub;
    }
    return command;
  }

  private static int usage(PrintWriter err, String message) {
    err.println("quorate: " + oneLine(message));
    return ExitCode.USAGE;
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}

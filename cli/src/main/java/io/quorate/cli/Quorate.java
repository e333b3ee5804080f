package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bench.BenchCommand;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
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
      "7:standard output is closed or full; the command may have been executed"
    },
    subcommands = {
      DevCommand.class,
      ConsoleCommand.class,
      ClusterCommand.class,
      PdCommand.class,
      StoreCommand.class,
      GatewayCommand.class,
      RegionCommand.class,
      OperatorCommand.class,
      SchedulerCommand.class,
      StatusCommand.class,
      GetCommand.class,
      PutCommand.class,
      DelCommand.class,
      RangeCommand.class,
      TxnCommand.class,
      LocksCommand.class,
      CompactCommand.class,
      SafepointCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      VerifyCommand.class,
      ArchiveCommand.class,
      ChangesCommand.class,
      MirrorCommand.class,
      MigrateCommand.class,
      RecoverCommand.class,
      WatchCommand.class,
      LeaseCommand.class,
      LockCommand.class,
      ElectCommand.class,
      UserCommand.class,
      RoleCommand.class,
      AuthCommand.class,
      CompletionCommand.class,
      SoakCommand.class,
      SoakWatchCommand.class,
      SoakLeaseCommand.class,
      SoakFaultsCommand.class,
      BenchCommand.class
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
    Logging.configure(List.of(arguments));
    System.exit(execute(new StandardOutput(), new PrintWriter(System.err, true, UTF_8), arguments));
  }

  /** Executes one command line and returns its exit code. */
  public static int execute(PrintWriter out, PrintWriter err, String... arguments) {
    CommandLine command = commandLine().setOut(out).setErr(err);
    try {
      Optional<ConfigFile> file = ConfigFile.named(List.of(arguments));
      if (file.isPresent()) {
        file.get().applyTo(chosen(command, arguments));
      }
    } catch (IllegalArgumentException e) {
      err.println("quorate: " + e.getMessage());
      return ExitCode.USAGE;
    }
    int exitCode = command.execute(arguments);
    if (exitCode == ExitCode.OK && out.checkError()) {
      err.println("quorate: " + Output.FAILED.message());
      return Output.FAILED.exitCode();
    }
    return exitCode;
  }

  static CommandLine commandLine() {
    CommandLine command = new CommandLine(new Quorate());
    ScheduleOptions.addTo(command.getCommandSpec().subcommands().get("pd"));
    return command
        .setUsageHelpAutoWidth(true)
        .setAbbreviatedOptionsAllowed(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.AUTO))
        .registerConverter(Duration.class, Quantities::duration)
        .setParameterExceptionHandler((failure, arguments) -> {
          CommandLine at = failure.getCommandLine();
          at.getErr()
              .println("quorate: " + oneLine(String.valueOf(failure.getMessage())) + " (see '"
                  + at.getCommandSpec().qualifiedName() + " --help')");
          return ExitCode.USAGE;
        })
        .setExecutionExceptionHandler((failure, at, parsed) -> {
          Failure what = Failure.of(failure);
          at.getErr().println("quorate: " + oneLine(what.message()));
          return what.exitCode();
        });
  }

  private static CommandLine chosen(CommandLine root, String... arguments) {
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

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}

package io.quorate.cli;

import io.quorate.cli.admin.CanStopCommand;
import io.quorate.cli.admin.CompactCommand;
import io.quorate.cli.admin.InspectCommand;
import io.quorate.cli.admin.LocksCommand;
import io.quorate.cli.admin.NamespaceCommand;
import io.quorate.cli.admin.OperatorCommand;
import io.quorate.cli.admin.PdMemberCommands;
import io.quorate.cli.admin.RecoverCommand;
import io.quorate.cli.admin.RegionCommand;
import io.quorate.cli.admin.SafepointCommand;
import io.quorate.cli.admin.SchedulerCommand;
import io.quorate.cli.admin.SettingsCommand;
import io.quorate.cli.admin.StatusCommand;
import io.quorate.cli.admin.StoreCommand;
import io.quorate.cli.auth.AuthCommand;
import io.quorate.cli.auth.RoleCommand;
import io.quorate.cli.auth.UserCommand;
import io.quorate.cli.datamove.ArchiveCommand;
import io.quorate.cli.datamove.BackupCommand;
import io.quorate.cli.datamove.ChangesCommand;
import io.quorate.cli.datamove.MigrateCommand;
import io.quorate.cli.datamove.MirrorCommand;
import io.quorate.cli.datamove.RestoreCommand;
import io.quorate.cli.datamove.VerifyCommand;
import io.quorate.cli.kv.AppendCommand;
import io.quorate.cli.kv.DelCommand;
import io.quorate.cli.kv.ElectCommand;
import io.quorate.cli.kv.GetAllCommand;
import io.quorate.cli.kv.GetCommand;
import io.quorate.cli.kv.ImportCommand;
import io.quorate.cli.kv.LeaseCommand;
import io.quorate.cli.kv.LockCommand;
import io.quorate.cli.kv.NumberCommand;
import io.quorate.cli.kv.PutAllCommand;
import io.quorate.cli.kv.PutCommand;
import io.quorate.cli.kv.RangeCommand;
import io.quorate.cli.kv.TxnCommand;
import io.quorate.cli.kv.WatchCommand;
import io.quorate.cli.local.ClusterCommand;
import io.quorate.cli.local.DevCommand;
import io.quorate.cli.local.RehearsalCommand;
import io.quorate.cli.server.ConsoleCommand;
import io.quorate.cli.server.GatewayCommand;
import io.quorate.cli.server.PdCommand;
import io.quorate.cli.server.ScheduleOptions;
import io.quorate.cli.server.ServerCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * The commands of {@code quorate}, in the order of the help. Building one is expensive. Stateless.
 */
final class Commands {
  private static final List<Map.Entry<String, Class<?>>> ALL = List.of(
      Map.entry("dev", DevCommand.class),
      Map.entry("console", ConsoleCommand.class),
      Map.entry("cluster", ClusterCommand.class),
      Map.entry("server", ServerCommand.class),
      Map.entry("pd", PdCommand.class),
      Map.entry("store", StoreCommand.class),
      Map.entry("gateway", GatewayCommand.class),
      Map.entry("namespace", NamespaceCommand.class),
      Map.entry("region", RegionCommand.class),
      Map.entry("operator", OperatorCommand.class),
      Map.entry("scheduler", SchedulerCommand.class),
      Map.entry("settings", SettingsCommand.class),
      Map.entry("status", StatusCommand.class),
      Map.entry("get", GetCommand.class),
      Map.entry("put", PutCommand.class),
      Map.entry("del", DelCommand.class),
      Map.entry("get-all", GetAllCommand.class),
      Map.entry("put-all", PutAllCommand.class),
      Map.entry("add", NumberCommand.Add.class),
      Map.entry("min", NumberCommand.Min.class),
      Map.entry("max", NumberCommand.Max.class),
      Map.entry("append", AppendCommand.class),
      Map.entry("range", RangeCommand.class),
      Map.entry("import", ImportCommand.class),
      Map.entry("txn", TxnCommand.class),
      Map.entry("locks", LocksCommand.class),
      Map.entry("compact", CompactCommand.class),
      Map.entry("safepoint", SafepointCommand.class),
      Map.entry("backup", BackupCommand.class),
      Map.entry("restore", RestoreCommand.class),
      Map.entry("verify", VerifyCommand.class),
      Map.entry("archive", ArchiveCommand.class),
      Map.entry("changes", ChangesCommand.class),
      Map.entry("mirror", MirrorCommand.class),
      Map.entry("migrate", MigrateCommand.class),
      Map.entry("recover", RecoverCommand.class),
      Map.entry("inspect", InspectCommand.class),
      Map.entry("watch", WatchCommand.class),
      Map.entry("lease", LeaseCommand.class),
      Map.entry("lock", LockCommand.class),
      Map.entry("elect", ElectCommand.class),
      Map.entry("user", UserCommand.class),
      Map.entry("role", RoleCommand.class),
      Map.entry("auth", AuthCommand.class),
      Map.entry("completion", CompletionCommand.class));

  private Commands() {}

  static List<String> names() {
    return Stream.concat(ALL.stream().map(Map.Entry::getKey), Tools.available().names().stream())
        .toList();
  }

  /** Builds the commands whose names are wanted, and adds them to the root. */
  static void addTo(CommandLine root, Predicate<String> wanted, Tools tools) {
    for (Map.Entry<String, Class<?>> command : ALL) {
      if (wanted.test(command.getKey())) {
        root.addSubcommand(command.getKey(), command.getValue());
      }
    }
    tools.addTo(root, wanted);
    if (wanted.test("rehearse")) {
      // For the launcher; it is not listed.
      root.addSubcommand(RehearsalCommand.class);
    }
    if (wanted.test("server")) {
      CommandLine server = Objects.requireNonNull(root.getSubcommands().get("server"));
      ScheduleOptions.addTo(server);
      server.addSubcommand(CanStopCommand.class);
    }
    if (wanted.test("pd")) {
      CommandLine pd = Objects.requireNonNull(root.getSubcommands().get("pd"));
      ScheduleOptions.addTo(pd);
      PdMemberCommands.addTo(pd);
    }
  }
}

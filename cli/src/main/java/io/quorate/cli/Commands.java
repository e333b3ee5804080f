package io.quorate.cli;

import io.quorate.bench.BenchCommand;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine;

/** The commands of {@code quorate}, in the order of the help. Building one is expensive. Stateless. */
final class Commands {
  private static final List<Map.Entry<String, Class<?>>> ALL = List.of(
      Map.entry("dev", DevCommand.class),
      Map.entry("console", ConsoleCommand.class),
      Map.entry("cluster", ClusterCommand.class),
      Map.entry("pd", PdCommand.class),
      Map.entry("store", StoreCommand.class),
      Map.entry("gateway", GatewayCommand.class),
      Map.entry("region", RegionCommand.class),
      Map.entry("operator", OperatorCommand.class),
      Map.entry("scheduler", SchedulerCommand.class),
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
      Map.entry("completion", CompletionCommand.class),
      Map.entry("soak", SoakCommand.class),
      Map.entry("soak-watch", SoakWatchCommand.class),
      Map.entry("soak-lease", SoakLeaseCommand.class),
      Map.entry("soak-faults", SoakFaultsCommand.class),
      Map.entry("bench", BenchCommand.class));

  private Commands() {}

  static List<String> names() {
    return ALL.stream().map(Map.Entry::getKey).toList();
  }

  /** Builds the commands whose names are wanted, and adds them to the root. */
  static void addTo(CommandLine root, Predicate<String> wanted) {
    for (Map.Entry<String, Class<?>> command : ALL) {
      if (wanted.test(command.getKey())) {
        root.addSubcommand(command.getKey(), command.getValue());
      }
    }
    if (wanted.test("pd")) {
      ScheduleOptions.addTo(root.getSubcommands().get("pd"));
    }
  }
}

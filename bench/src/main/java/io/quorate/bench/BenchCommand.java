package io.quorate.bench;

import io.quorate.bench.controlplane.ControlPlaneCommand;
import io.quorate.bench.duet.DuetCommand;
import io.quorate.bench.duet.LimitsCommand;
import io.quorate.bench.elastic.BalanceCommand;
import io.quorate.bench.elastic.DisturbCommand;
import io.quorate.bench.elastic.GapsCommand;
import io.quorate.bench.elastic.PlacementLoadCommand;
import io.quorate.bench.failover.FailoverCommand;
import io.quorate.bench.load.LoadCommand;
import io.quorate.bench.load.RegionWritersCommand;
import io.quorate.bench.load.SummaryCommand;
import io.quorate.bench.load.TxnLoadCommand;
import io.quorate.bench.micro.MicroCommand;
import io.quorate.bench.multiraft.GroupCostCommand;
import io.quorate.bench.namespace.NamespacesCommand;
import io.quorate.bench.network.NetworkCommand;
import io.quorate.bench.overload.LightClientCommand;
import io.quorate.bench.overload.OverloadCommand;
import io.quorate.bench.servers.BackupBenchCommand;
import io.quorate.bench.servers.BadClientsCommand;
import io.quorate.bench.servers.ColdCommand;
import io.quorate.bench.servers.GrowthCommand;
import io.quorate.bench.watch.CatchUpCommand;
import io.quorate.bench.watch.ExpiryCommand;
import io.quorate.bench.watch.FanOutCommand;
import io.quorate.bench.watch.FencedLockCommand;
import io.quorate.bench.watch.LeaseLoadCommand;
import io.quorate.bench.watch.OverwriteCommand;
import io.quorate.bench.ycsb.ChartCommand;
import io.quorate.bench.ycsb.YcsbCommand;
import io.quorate.cli.local.RehearsalCommand;
import picocli.CommandLine.Command;

/** {@code quorate bench}: the benchmarks. Module cli adds them to the command. */
@Command(
    name = "bench",
    description = "Benchmarks: YCSB, closed-loop load, scaling, many Raft groups.",
    mixinStandardHelpOptions = true,
    subcommands = {
      YcsbCommand.class,
      ChartCommand.class,
      LoadCommand.class,
      ControlPlaneCommand.class,
      DuetCommand.class,
      LimitsCommand.class,
      GrowthCommand.class,
      ColdCommand.class,
      BadClientsCommand.class,
      BackupBenchCommand.class,
      NetworkCommand.class,
      FailoverCommand.class,
      TxnLoadCommand.class,
      FanOutCommand.class,
      CatchUpCommand.class,
      LeaseLoadCommand.class,
      ExpiryCommand.class,
      FencedLockCommand.class,
      OverwriteCommand.class,
      SummaryCommand.class,
      BalanceCommand.class,
      DisturbCommand.class,
      GapsCommand.class,
      RegionWritersCommand.class,
      PlacementLoadCommand.class,
      GroupCostCommand.class,
      MicroCommand.class,
      NamespacesCommand.class,
      OverloadCommand.class,
      LightClientCommand.class,
      RehearsalCommand.class
    })
public final class BenchCommand {}

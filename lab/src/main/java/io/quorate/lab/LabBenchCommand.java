package io.quorate.lab;

import io.quorate.bench.BenchCommand;
import io.quorate.lab.duet.DuetCommand;
import io.quorate.lab.duet.LimitsCommand;
import io.quorate.lab.elastic.BalanceCommand;
import io.quorate.lab.elastic.DisturbCommand;
import io.quorate.lab.elastic.GapsCommand;
import io.quorate.lab.elastic.PlacementLoadCommand;
import io.quorate.lab.failover.FailoverCommand;
import io.quorate.lab.load.RegionWritersCommand;
import io.quorate.lab.load.SummaryCommand;
import io.quorate.lab.load.TxnLoadCommand;
import io.quorate.lab.micro.MicroCommand;
import io.quorate.lab.multiraft.GroupCostCommand;
import io.quorate.lab.namespace.NamespacesCommand;
import io.quorate.lab.network.NetworkCommand;
import io.quorate.lab.overload.LightClientCommand;
import io.quorate.lab.overload.OverloadCommand;
import io.quorate.lab.requests.RequestsCommand;
import io.quorate.lab.servers.BackupBenchCommand;
import io.quorate.lab.servers.BadClientsCommand;
import io.quorate.lab.servers.ColdCommand;
import io.quorate.lab.servers.GrowthCommand;
import io.quorate.lab.watch.CatchUpCommand;
import io.quorate.lab.watch.ExpiryCommand;
import io.quorate.lab.watch.FanOutCommand;
import io.quorate.lab.watch.FencedLockCommand;
import io.quorate.lab.watch.LeaseLoadCommand;
import io.quorate.lab.watch.OverwriteCommand;
import picocli.CommandLine.Command;

/** {@code quorate bench} in a checkout: adds the experiments to the benchmarks of a release. */
@Command(
    subcommands = {
      DuetCommand.class,
      RequestsCommand.class,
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
      LightClientCommand.class
    })
public final class LabBenchCommand extends BenchCommand {}

package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.datamove.Migration;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.etcd.EtcdClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate migrate}. */
@Command(
    name = "migrate",
    description = {
      "Copies a running etcd cluster (3.4 or later) into this new cluster, with all revisions and leases, and follows its changes.",
      "Can be stopped and started again. With --cut-over, the new cluster takes over when it has all changes."
    })
public final class MigrateCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--from",
      paramLabel = "HOST:PORT,…",
      description = "Client addresses of the etcd members.")
  private @Nullable String from;

  @Mixin
  private EtcdOptions etcdOptions = new EtcdOptions();

  @Option(
      names = "--cut-over",
      description = {
        "Open this cluster as soon as it has all changes. Clients must use gateways started with --forward-to,",
        "or must have stopped writing."
      })
  private boolean cutOver;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description = "Pages that are copied at the same time. Default: ${DEFAULT-VALUE}.")
  private int parallel;

  @Option(
      names = "--keep-history",
      paramLabel = "TIME",
      defaultValue = "24h",
      description =
          "How long a stopped migration can be continued, at most 24h. Default: ${DEFAULT-VALUE}.")
  private Duration keepHistory = Duration.ZERO;

  @Option(
      names = "--gateway-timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      description =
          "How long the cut-over waits for calls in progress at the gateways. Default: ${DEFAULT-VALUE}.")
  private Duration gatewayTimeout = Duration.ZERO;

  @Option(
      names = "--forget-gateway",
      paramLabel = "HOST:PORT",
      description = "Do not wait for this gateway, which has stopped for good, and exit.")
  private @Nullable String forgotten;

  @Option(
      names = "--finish",
      description =
          "Delete the progress of a completed migration, once no gateway forwards calls, and exit.")
  private boolean finish;

  @Option(
      names = "--open-incomplete",
      description =
          "Give up the migration, let clients use the keys that it has copied so far, and exit.")
  private boolean openIncomplete;

  @Option(
      names = "--without-auth",
      description =
          "Copy no roles, and copy the keys even if etcd requires a login or a certificate and this cluster does not.")
  private boolean withoutAuth;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Override
  public Integer call() {
    if (openIncomplete) {
      return RestoreCommand.openIncomplete(
          cluster, /* withoutAuth= */ true, spec.commandLine().getErr());
    }
    if (forgotten != null) {
      String name = forgotten;
      return cluster.withClient(client -> forget(client, name));
    }
    if (finish || from == null) {
      return cluster.withClient(finish ? this::finish : this::migrate);
    }
    if (etcdOptions.hasCertificate()
        && !withoutAuth
        && !cluster.withOperator(client -> AnonymousProbe.isRefused(client, cluster.transport()))) {
      throw new BackupException(
          "etcd is reached with a certificate, but this cluster admits clients without a certificate or a login: start its servers with --cert-file, --key-file and --trusted-ca-file, or enable authentication"
              + AuthTarget.OR_WITHOUT_AUTH);
    }
    return cluster.withNewNamespace(this::migrate);
  }

  private static List<String> gateways(QuorateClient client) {
    return client.range(MigrationKeys.gateways()).join().kvs().stream()
        .map(kv -> MigrationKeys.address(kv.key()))
        .toList();
  }

  private static int forget(QuorateClient client, String nameOrAddress) {
    List<String> all = gateways(client);
    List<String> named = all.contains(nameOrAddress)
        ? List.of(nameOrAddress)
        : all.stream()
            .filter(name -> MigrationKeys.isNamed(name, nameOrAddress))
            .toList();
    if (named.size() > 1) {
      throw new BackupException("several gateways have this address: " + String.join(", ", named)
          + "; name the one that has stopped, as the cut-over does");
    }
    named.forEach(name -> client.delete(MigrationKeys.gateway(name)).join());
    return ExitCode.OK;
  }

  private int finish(QuorateClient client) {
    if (client.get(MigrationKeys.OPEN).join().isEmpty()) {
      throw new BackupException("the migration is not complete: run it with --cut-over");
    }
    List<String> gateways = gateways(client);
    if (!gateways.isEmpty()) {
      throw new BackupException(
          "restart these gateways without --forward-to first: " + String.join(", ", gateways));
    }
    // The key OPEN remains: a gateway that is started with --forward-to again must not use the old
    // cluster.
    client.delete(MigrationKeys.STATE).join();
    return ExitCode.OK;
  }

  private int migrate(QuorateClient client) {
    if (from == null) {
      throw new IllegalArgumentException(
          "--from is required: the client addresses of the etcd members");
    }
    PrintWriter err = spec.commandLine().getErr();
    try (EtcdClient etcd = etcdOptions.open(from)) {
      long last = Migration.of(etcd, client)
          .cutOver(cutOver)
          .parallel(parallel)
          .keepHistory(keepHistory)
          .gatewayTimeout(gatewayTimeout)
          .withoutAuth(withoutAuth)
          .listener(new TransferReport(
              err,
              cluster,
              "this cluster has a part of the migration: the same command continues it"))
          .run();
      err.println("This cluster continues after revision " + last + " of etcd.");
      err.println("To be able to go back, copy its changes into the old cluster:");
      err.println("  quorate mirror --to-etcd " + from + " --from-revision " + last
          + (cluster.namespace().isEmpty() ? "" : " --namespace " + cluster.namespace()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.OK;
  }
}

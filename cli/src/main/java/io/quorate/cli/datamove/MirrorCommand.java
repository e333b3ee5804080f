package io.quorate.cli.datamove;

import io.micrometer.core.instrument.Gauge;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.datamove.Mirror;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate mirror}. */
@Command(
    name = "mirror",
    description = {
      "Keeps a copy of all keys with a prefix in another cluster until interrupted. A later start continues.",
      "Keys get new revisions in the target, and no leases: they are deleted when the source deletes them."
    })
public final class MirrorCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "Prefix of the keys to copy. Default: all keys.")
  private String prefix = "";

  @ArgGroup(multiplicity = "1")
  private Target target = new Target();

  /** The cluster that receives the copy. */
  private static final class Target {
    @Option(
        names = "--to",
        paramLabel = "HOST:PORT,…",
        description = "Placement drivers of the target cluster.")
    private @Nullable String to;

    @Option(
        names = "--to-etcd",
        paramLabel = "HOST:PORT,…",
        description = "Client addresses of an etcd cluster as target.")
    private @Nullable String toEtcd;
  }

  @Mixin
  private EtcdOptions etcd = new EtcdOptions();

  @Option(
      names = "--to-user",
      paramLabel = "NAME[:PASSWORD]",
      defaultValue = "",
      description = "User in the target cluster, if authentication is enabled there.")
  private String toUser = "";

  @Option(
      names = "--to-namespace",
      paramLabel = "NAME",
      defaultValue = "",
      description = "Namespace in the target cluster. Default: that of --to-user.")
  private String toNamespace = "";

  @Option(
      names = "--into-prefix",
      paramLabel = "KEY",
      description = "Replace the prefix by this one in the target.")
  private @Nullable String into;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Name of the mirror among those into the target. Default: ${DEFAULT-VALUE}.")
  private String name = "";

  @Option(
      names = "--keep-history",
      paramLabel = "TIME",
      defaultValue = "6h",
      description =
          "How long the source keeps changes for a mirror that is not running, at most 24h. Default: ${DEFAULT-VALUE}.")
  private Duration keepHistory = Duration.ZERO;

  @Option(
      names = "--from-revision",
      paramLabel = "REV",
      description =
          "Copy nothing: the target has the same keys already, as of this revision of the source.")
  private @Nullable Long equalAt;

  @Option(
      names = "--without-auth",
      description = "Accept a target without authentication although the source requires it.")
  private boolean withoutAuth;

  @Mixin
  private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Override
  public Integer call() {
    Bytes from = cluster.bytes(prefix);
    Bytes replaced = into == null ? from : cluster.bytes(into);
    return cluster.withClient(source -> {
      if (from.isEmpty()) {
        cluster.requireNamespaceChosen(source, "and run one mirror for each");
      }
      if (target.toEtcd != null) {
        try (EtcdClient to = etcd.open(target.toEtcd)) {
          return run(Mirror.of(source, to).prefix(from, replaced));
        }
      }
      return cluster.withClient(
          String.valueOf(target.to),
          toUser,
          toNamespace,
          to -> run(Mirror.of(source, to).prefix(from, replaced)));
    });
  }

  /** Prints the progress, and keeps the lag for the metric. */
  private final class Report implements ProgressListener {
    private volatile long behind;

    @Override
    public void onLine(String line) {
      spec.commandLine().getErr().println(line);
    }

    @Override
    public void onFollowing(long revision, long behind) {
      this.behind = behind;
    }
  }

  private int run(Mirror mirror) {
    Report report = new Report();
    mirror.name(name).keepHistory(keepHistory).withoutAuth(withoutAuth).listener(report);
    Optional.ofNullable(equalAt).ifPresent(mirror::fromRevision);
    try (Observed<AutoCloseable> served = metrics.start(
        registry -> {
          Gauge.builder("quorate.mirror.behind", report, now -> now.behind)
              .baseUnit("revisions")
              .description("revisions of the source that are not in the target yet")
              .register(registry);
          return () -> {};
        },
        node -> new CompletableFuture<>(),
        node -> "")) {
      spec.commandLine().getErr().println("mirror " + name + " started" + served.metricsText());
      mirror.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.OK;
  }
}

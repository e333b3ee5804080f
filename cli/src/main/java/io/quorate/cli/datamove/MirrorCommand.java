package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.NamespaceName;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.Mirror;
import io.quorate.datamove.etcd.EtcdClient;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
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
      "Without PREFIX and --namespace, it copies all namespaces, also later ones. It stops if another client writes to its copy.",
      "Before clients move to the target, run it with --promote."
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
        description = "Addresses of servers, stores or placement drivers of the target cluster.")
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
      description =
          "User in the target cluster, if authentication is enabled there. Without a password, QUORATE_TO_PASSWORD is used, else the command prompts for it.")
  private String toUser = "";

  @Option(
      names = "--to-namespace",
      paramLabel = "NAME",
      converter = NamespaceName.class,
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

  @Option(
      names = "--all-namespaces",
      description = "Mirror every namespace even with a PREFIX, or if QUORATE_NAMESPACE is set.")
  private boolean all;

  @Option(
      names = "--promote",
      description =
          "End the mirror for good, and let the keys expire that had a lease in the source. It needs only the target.")
  private boolean promote;

  @Mixin
  private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Override
  public Integer call() {
    if (all && (target.to == null || !toNamespace.isEmpty() || equalAt != null)) {
      throw new IllegalArgumentException(
          "--all-namespaces needs --to, and cannot be used with --to-namespace or --from-revision");
    }
    if (promote) {
      PromotionReport report = new PromotionReport(name, spec.commandLine().getOut());
      return withTarget(report::promote, report::promote);
    }
    return cluster.withClientOrOperator(
        all,
        source -> withTarget(to -> run(Mirror.of(source, to)), to -> run(Mirror.of(source, to))));
  }

  private int withTarget(
      Function<QuorateClient, Integer> quorate, Function<EtcdClient, Integer> other) {
    if (target.toEtcd == null) {
      return cluster.withClient(String.valueOf(target.to), toUser, toNamespace, quorate);
    }
    try (EtcdClient to = etcd.open(target.toEtcd)) {
      return other.apply(to);
    }
  }

  private int run(Mirror mirror) {
    PrintWriter err = spec.commandLine().getErr();
    FeedLag lag = new FeedLag(err::println);
    Optional.ofNullable(equalAt).ifPresent(mirror::fromRevision);
    mirror
        .prefix(cluster.bytes(prefix), cluster.bytes(into == null ? prefix : into))
        .allNamespaces(all);
    try (Observed<AutoCloseable> served = lag.serve(metrics, "mirror")) {
      err.println("mirror " + name + " started" + served.metricsText());
      mirror
          .name(name)
          .keepHistory(keepHistory)
          .withoutAuth(withoutAuth)
          .listener(lag)
          .run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return ExitCode.OK;
  }
}

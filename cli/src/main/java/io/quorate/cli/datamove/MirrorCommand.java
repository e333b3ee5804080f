package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.Mirror;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.model.Bytes;
import io.quorate.proto.NamespaceInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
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

  @Option(
      names = "--all-namespaces",
      description =
          "Mirror every namespace, also later ones, into one of the same name, which is created if it is missing.")
  private boolean all;

  @Mixin
  private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  private final FeedLag lag = new FeedLag();

  @Override
  public Integer call() {
    Bytes from = cluster.bytes(prefix);
    Bytes replaced = into == null ? from : cluster.bytes(into);
    if (all) {
      return mirrorAll(from, replaced);
    }
    return cluster.withClient(source -> {
      if (from.isEmpty()) {
        cluster.requireNamespaceChosen(source, "or add --all-namespaces");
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

  private int mirrorAll(Bytes from, Bytes replaced) {
    String addresses = target.to;
    if (addresses == null || !toNamespace.isEmpty() || equalAt != null) {
      throw new IllegalArgumentException(
          "--all-namespaces needs --to, and cannot be used with --to-namespace or --from-revision");
    }
    return cluster.withClient(
        addresses,
        toUser,
        "",
        to -> cluster.forAllNamespaces(operator -> {
          boolean closedTarget = new AuthTarget(to).isEnabled();
          if (!closedTarget && !withoutAuth && new AuthTarget(operator).isEnabled()) {
            throw AuthTarget.openTarget();
          }
          EachNamespace mirrors = new EachNamespace(
              operator, spec.commandLine().getErr()::println, (namespace, source, lines) -> {
                String own = namespace.getName();
                new NamespaceCopies(to).createIfMissing(own);
                // Without a port, only the operator and its own users reach a namespace.
                boolean closed = closedTarget
                    && to.namespaces().show(own).join().getInfo().getSettings().getPort() == 0;
                try (QuorateClient copy = to.namespace(own)) {
                  follow(
                      Mirror.of(source, copy)
                          .prefix(from, replaced)
                          .withoutAuth(withoutAuth || closed),
                      own,
                      lines);
                }
              });
          withMetrics(() -> mirrors.run(listed ->
              lag.expect(listed.covered().stream().map(NamespaceInfo::getName).toList())));
        }));
  }

  private int run(Mirror mirror) {
    Optional.ofNullable(equalAt).ifPresent(mirror::fromRevision);
    withMetrics(
        () -> follow(mirror.withoutAuth(withoutAuth), "", spec.commandLine().getErr()::println));
    return ExitCode.OK;
  }

  private void follow(Mirror mirror, String namespace, Consumer<String> lines)
      throws InterruptedException {
    try (FeedLag.Feed feed = lag.open(namespace, lines)) {
      mirror.name(name).keepHistory(keepHistory).listener(feed).run();
    }
  }

  private interface Work {
    void run() throws InterruptedException;
  }

  private void withMetrics(Work work) {
    try (Observed<AutoCloseable> served = lag.serve(metrics, "mirror")) {
      spec.commandLine().getErr().println("mirror " + name + " started" + served.metricsText());
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

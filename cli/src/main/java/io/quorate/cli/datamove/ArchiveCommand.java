package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.server.MetricsOptions;
import io.quorate.cli.server.Observed;
import io.quorate.datamove.Archive;
import io.quorate.datamove.storage.FileStorage;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate archive}. */
@Command(
    name = "archive",
    description = {
      "Archives every change of all namespaces, also of later ones, with base backups, until interrupted. A later start continues.",
      "With --namespace, or as a tenant, it archives only that namespace.",
      "'quorate restore DIR --to-revision REV' restores the cluster as of any archived revision."
    },
    subcommands = ArchiveCommand.Verify.class)
public final class ArchiveCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "The archive, or an empty or missing directory; or s3://BUCKET/PREFIX.")
  private @Nullable Path directory;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Name of the archive among those of this cluster. Default: ${DEFAULT-VALUE}.")
  private String name = "";

  @Option(
      names = "--base-every",
      paramLabel = "TIME",
      defaultValue = "24h",
      description = "Time between two base backups. Default: ${DEFAULT-VALUE}.")
  private Duration baseEvery = Duration.ZERO;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "7d",
      description =
          "Age up to which every revision can be restored. Older files are deleted. Default: ${DEFAULT-VALUE}.")
  private Duration keep = Duration.ZERO;

  @Option(
      names = "--keep-history",
      paramLabel = "TIME",
      defaultValue = "6h",
      description =
          "How long the cluster keeps changes for this archive while it is not running, at most 24h. Default: ${DEFAULT-VALUE}.")
  private Duration keepHistory = Duration.ZERO;

  @Option(
      names = "--all-namespaces",
      description = "Archive every namespace even if QUORATE_NAMESPACE is set.")
  private boolean all;

  @Option(
      names = "--take-over-timeline",
      paramLabel = "N",
      description =
          "End the archive of the cluster that writes the newest timeline, N, and continue it with this one, as after a failover. It has no effect once another timeline is the newest.")
  private int takeOver;

  @Mixin
  private TransferOptions transfer = new TransferOptions();

  @Mixin
  private StorageOptions storage = new StorageOptions();

  @Mixin
  private MetricsOptions metrics = new MetricsOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Override
  public Integer call() {
    Path to = directory;
    if (to == null) {
      throw new ParameterException(spec.commandLine(), "the directory of the archive is missing");
    }
    PrintWriter err = spec.commandLine().getErr();
    FileStorage target = storage.open(to);
    int parallel = transfer.parallel();
    FeedLag lag = new FeedLag(err::println);
    return cluster.withClientOrOperator(all, client -> {
      try (Observed<AutoCloseable> served = lag.serve(metrics, "archive")) {
        err.println("archive " + name + " started" + served.metricsText());
        Archive.of(client, target)
            .name(name)
            .baseEvery(baseEvery)
            .keep(keep)
            .keepHistory(keepHistory)
            .parallel(parallel)
            .bytesPerSecond(transfer.rate())
            .takeOverTimeline(takeOver)
            .listener(lag)
            .run();
      }
      return ExitCode.OK;
    });
  }

  /** {@code quorate archive verify}. */
  @Command(
      name = "verify",
      description =
          "Reads a whole archive, compares all checksums and prints the revisions that can be restored.")
  static final class Verify implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The archive: a directory or s3://BUCKET/PREFIX.")
    private Path directory = Path.of("");

    @Mixin
    private StorageOptions storage = new StorageOptions();

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
      return VerifyCommand.verifyArchive(storage.open(directory), output);
    }
  }
}

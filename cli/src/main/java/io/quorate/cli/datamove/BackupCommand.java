package io.quorate.cli.datamove;

import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.backup.Copies;
import io.quorate.datamove.storage.FileStorage;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate backup}. */
@Command(
    name = "backup",
    description = {
      "Writes all namespaces, each as of one revision, into a directory or an S3 bucket. The cluster remains available.",
      "With --namespace, or as a tenant, it writes only that namespace. Exits with 8 if it has to leave one out.",
      "The backup is complete when manifest.json exists; it is written last."
    })
public final class BackupCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      description = "Target directory or s3://BUCKET/PREFIX. It must be empty or not exist.")
  private Path directory = Path.of("");

  @Option(
      names = "--all-namespaces",
      description =
          "Back up every namespace even if QUORATE_NAMESPACE is set, and print a result for each.")
  private boolean all;

  @Mixin
  private TransferOptions transfer = new TransferOptions();

  @Mixin
  private StorageOptions storage = new StorageOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    int parallel = transfer.parallel();
    PrintWriter err = spec.commandLine().getErr();
    FileStorage target = storage.open(directory);
    TransferReport report =
        new TransferReport(err, cluster, target + " may contain an incomplete backup: delete it");
    Copies<BackupLoop.Taken> each = cluster.withClientOrOperator(
        all, client -> new BackupLoop(client, target, parallel, transfer.rate(), report).runEach());
    if (all || each.copied().size() + each.leftOut().size() > 1) {
      output.print(
          each.copied(),
          out ->
              each.copied().forEach((name, one) -> out.println(name + ": " + text(one, target))));
    } else {
      output.print(each.first(), out -> out.println(text(each.first(), target)));
    }
    return LeftOutReport.print(each.leftOut(), err);
  }

  private static String text(BackupLoop.Taken taken, FileStorage place) {
    return "backup of " + taken.keys() + " keys and " + taken.leases() + " leases at revision "
        + taken.revision() + " in " + place;
  }
}

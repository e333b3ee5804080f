package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import io.quorate.datamove.Backup;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.storage.FileStorage;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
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
      "Writes all keys as of one revision into a directory or an S3 bucket. The cluster remains available.",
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
          "Back up every namespace into a folder of its name, each as of its own revision. Exits with 8 if it has to leave one out.")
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
    BiFunction<QuorateClient, FileStorage, Backup.Result> backup =
        (client, place) -> Backup.of(client, place)
            .parallel(parallel)
            .bytesPerSecond(transfer.rate())
            .listener(new TransferReport(
                err, cluster, target + " may contain an incomplete backup: delete it"))
            .run();
    if (all) {
      NamespaceCopies.Copies<Backup.Result> each =
          cluster.withOperator(client -> new NamespaceCopies(client).backUpAll(target, backup));
      output.print(
          each.copied(),
          out -> each.copied().forEach((name, one) -> out.println(text(one, target.folder(name)))));
      return LeftOutReport.print(each.leftOut(), err);
    }
    Backup.Result taken = cluster.withClient(client -> {
      cluster.requireNamespaceChosen(client, "or add --all-namespaces");
      return backup.apply(client, target);
    });
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", taken.revision());
    json.put("keys", taken.keys());
    json.put("leases", taken.leases());
    json.put("bytes", taken.bytes());
    json.put("files", taken.files());
    output.print(json, out -> out.println(text(taken, target)));
    return ExitCode.OK;
  }

  private static String text(Backup.Result taken, FileStorage place) {
    return "backup of " + taken.keys() + " keys and " + taken.leases() + " leases at revision "
        + taken.revision() + " in " + place;
  }
}

package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate namespace clone}. */
@Command(
    name = "clone",
    description =
        "Creates a namespace with the keys, revisions, leases, users and settings of another one, without its port.")
public final class CloneCommand implements Callable<Integer> {
  private static final int PARALLEL = 4;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "FROM", description = "An existing namespace.")
  private String from = "";

  @Parameters(index = "1", paramLabel = "TO", description = "The new namespace.")
  private String to = "";

  @Option(
      names = "--scratch-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Directory with room for a temporary backup. Default: that for temporary files.")
  private Path scratch = Path.of("");

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() throws IOException {
    TransferReport report = new TransferReport(
        spec.commandLine().getErr(), cluster, "namespace " + to + " is incomplete: drop it");
    Path directory = Files.createTempDirectory(scratch, "quorate-clone-");
    try {
      RestoreLoop.Restored copied = cluster.withOperator(client -> new NamespaceCopies(client)
          .copy(from, to, new DirectoryStorage(directory.resolve("backup")), PARALLEL, report));
      output.print(
          copied,
          out -> out.println("namespace " + to + " has the " + copied.keys() + " keys of " + from
              + " at revision " + copied.revision()));
      return ExitCode.OK;
    } finally {
      Directories.delete(directory);
    }
  }
}

package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import io.quorate.server.RestoredVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate recover volumes}. */
@Command(
    name = "volumes",
    description = {
      "Lets a stopped cluster start from snapshots of its servers' volumes, with its users and roles.",
      "Run it as the server's user, before the server starts or while it waits. Without --accept-data-loss it only prints what may be lost."
    })
final class RecoverVolumesCommand implements Callable<Integer> {
  private static final String LOSS =
      "Each region continues from the newest snapshot that has it, and loses all later writes. A transaction over several regions may be present in part. Users and roles are those of the newest placement driver.";

  @Parameters(paramLabel = "DIR", description = "The restored --data-dir of a server.")
  private Path directory = Path.of("");

  @Option(
      names = "--lost-servers",
      split = ",",
      paramLabel = "NAME",
      description = "Servers without a restored volume. They can never return with their data.")
  private List<String> lost = new ArrayList<>();

  @Option(
      names = "--accept-data-loss",
      description = "Accept that the writes after the snapshots are lost.")
  private boolean accepted;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    String result = accepted ? accept() : "nothing was changed: add --accept-data-loss to continue";
    output.print(Map.of("accepted", accepted, "loss", LOSS, "result", result), out -> {
      out.println(LOSS);
      out.println(result);
    });
    return accepted ? ExitCode.OK : ExitCode.NO;
  }

  private String accept() {
    try {
      return RestoredVolume.accept(directory, lost)
          ? "accepted: the cluster starts when all its servers run. Keep the snapshots until 'quorate recover show' exits with 0"
          : "the servers have already agreed on the restore";
    } catch (IOException e) {
      throw new IllegalArgumentException(
          directory + " cannot be used (" + e + "): run the command as the server's user", e);
    }
  }
}

package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate compact}. */
@Command(
    name = "compact",
    description = {
      "Compacts the history: reads and watches below the revision are rejected from then on, in all regions.",
      "Old versions that are no longer readable are deleted in the background."
    })
public final class CompactCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "REV",
      defaultValue = "0",
      description = "The oldest revision that remains readable. Default: the newest.")
  private long revision;

  @Option(
      names = "--physical",
      description = "Wait until the old versions are deleted on all stores that are up.")
  private boolean physical;

  @Option(
      names = {"--wait-timeout", "--patience"},
      paramLabel = "TIME",
      defaultValue = "60s",
      description = "With --physical: maximum time to wait. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    return cluster.withClient(client -> {
      long newest = client.snapshot().join().revision();
      long to = revision == 0 ? newest : revision;
      if (physical) {
        compactAndRemove(client, to);
      } else {
        client.compact(to).join();
      }
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("compacted", to);
      output.print(json, out -> out.println("compacted revision " + to));
      return ExitCode.OK;
    });
  }

  private void compactAndRemove(QuorateClient client, long to) {
    try {
      client.compactAndRemove(to, timeout).join();
    } catch (CompletionException e) {
      // Also the failure of the wait that follows the compaction.
      if (Failure.of(e).exitCode() == ExitCode.UNAVAILABLE) {
        cluster.markWritten("'quorate safepoint' shows the compacted revision");
      }
      throw e;
    }
  }
}

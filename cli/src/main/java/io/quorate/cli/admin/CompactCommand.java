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
import org.jspecify.annotations.Nullable;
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
      description = "The oldest revision that remains readable.")
  private @Nullable Long revision;

  @Option(
      names = "--all-history",
      description = "Compact up to the newest revision, in place of REV.")
  private boolean all;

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
    Long given = revision;
    if (all == (given != null) || (given != null && given < 1)) {
      throw new IllegalArgumentException("give either a revision above 0 or --all-history");
    }
    return cluster.withClient(client -> {
      long newest = client.snapshot().join().revision();
      long to = given == null ? newest : given;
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

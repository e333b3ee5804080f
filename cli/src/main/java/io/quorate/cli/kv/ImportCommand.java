package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.file.KeyFormat;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.BulkImport;
import io.quorate.client.QuorateException;
import io.quorate.datamove.transfer.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate import}. */
@Command(
    name = "import",
    description = {
      "Loads keys from files into an empty range, several times faster than puts. The keys may be in any order.",
      "JSON lines: {\"key\":\"a\",\"value\":\"1\"}. CSV: the header key,value. range --format writes both."
    })
public final class ImportCommand implements Callable<Integer> {
  private static final String STANDARD_INPUT = "-";
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Files to import; - is standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "jsonl or csv. Default: by the end of each file's name.")
  private @Nullable KeyFormat format;

  @Option(names = "--resume", description = "Continue an interrupted import of the same files.")
  private boolean resume;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "Batches of 1 MiB in progress. Fewer leave more to other clients. Default: ${DEFAULT-VALUE}.")
  private int parallel;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Where the keys are sorted; needs up to twice their size. Default: the system's temporary directory.")
  private Path temporary = Path.of("");

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  private @Nullable Progress progress;
  private long reportedAt;

  @Override
  public Integer call() {
    BulkImport.Options options = new BulkImport.Options(resume, parallel);
    files.forEach(this::formatOf);
    long keys = cluster.withClient(client -> {
      try (BulkImport load = BulkImport.open(client, temporary)) {
        for (String file : files) {
          try (InputStream in =
              file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(Path.of(file))) {
            formatOf(file).read(file, in, load::add);
          }
        }
        return load.run(options, this::report);
      } catch (IOException e) {
        throw new UncheckedIOException(
            "the import cannot read its input or write to " + temporary + ": " + e, e);
      } catch (QuorateException e) {
        spec.commandLine()
            .getErr()
            .println("the import may be incomplete: continue it with --resume");
        throw e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the import was interrupted: continue it with --resume", e);
      }
    });
    output.print(Map.of("keys", keys), out -> out.println("imported " + keys + " keys"));
    return ExitCode.OK;
  }

  private KeyFormat formatOf(String file) {
    if (!file.equals(STANDARD_INPUT)
        && (Files.isDirectory(Path.of(file)) || !Files.isReadable(Path.of(file)))) {
      throw new IllegalArgumentException(file + " is not a readable file");
    }
    return Optional.ofNullable(format)
        .or(() -> KeyFormat.ofFile(file))
        .orElseThrow(() -> new IllegalArgumentException(
            "the format of " + file + " is unknown: give --format jsonl or --format csv"));
  }

  private void report(BulkImport.Progress now) {
    if (progress == null) {
      progress = new Progress(() -> CompletableFuture.completedFuture(now.total()));
      reportedAt = System.nanoTime();
    } else if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
      reportedAt = System.nanoTime();
      spec.commandLine().getErr().println(progress.report(now.keys()));
    }
  }
}

package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.file.KeyFormat;
import io.quorate.cli.file.ReadOptions;
import io.quorate.cli.file.ReadOptions.Choice;
import io.quorate.cli.file.ReadOptions.Part;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.BulkImport;
import io.quorate.datamove.transfer.Progress;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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
      "Loads keys from files, several times faster than puts. The keys may be in any order.",
      "JSON lines: {\"key\":\"a\",\"value\":\"1\"}. CSV: the header key,value. range --format writes both."
    })
public final class ImportCommand implements Callable<Integer> {
  private static final String STANDARD_INPUT = "-";
  private static final int MAX_WARNINGS = 30;
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "Files to import, which may be compressed with gzip; - is standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "jsonl or csv. Default: by the end of each file's name.")
  private @Nullable KeyFormat format;

  @Option(
      names = "--key-column",
      paramLabel = "NAME",
      defaultValue = "key",
      description = "Column or JSON field with the keys. Default: ${DEFAULT-VALUE}.")
  private String keyColumn = "";

  @Option(
      names = "--value-column",
      paramLabel = "NAME",
      defaultValue = "value",
      description = "Column or JSON field with the values. Default: ${DEFAULT-VALUE}.")
  private String valueColumn = "";

  @Option(
      names = "--base64",
      paramLabel = "WHAT",
      description =
          "The JSON fields that are in Base64: all, as in the kvs of etcd; values, as in Consul's export; or none. Default: none; a doubtful file is refused.")
  private ReadOptions.@Nullable Encoded base64;

  @Option(
      names = "--quotes",
      paramLabel = "WHAT",
      description =
          "keep or remove the quotes around the fields of a table. Default: remove; a doubtful file with tabs is refused.")
  private @Nullable Choice quotes;

  @Option(
      names = "--blanks",
      paramLabel = "WHAT",
      description =
          "keep or remove blanks around the fields of a table. Default: remove if the header has such blanks, with a warning.")
  private @Nullable Choice blanks;

  @Option(
      names = "--comments",
      paramLabel = "WHAT",
      description =
          "keep or remove the lines of a table that begin with #. Default: a doubtful line is refused.")
  private @Nullable Choice comments;

  @Option(
      names = "--repeated-headers",
      paramLabel = "WHAT",
      description =
          "keep later rows with the names of the columns as data, or remove them as headers. Default: remove exact repetitions, refuse others.")
  private @Nullable Choice repeatedHeaders;

  @Option(
      names = "--existing",
      paramLabel = "WHAT",
      defaultValue = "refuse",
      description =
          "refuse, skip or replace keys that exist with another value. Default: refuse, before anything is written.")
  private BulkImport.Existing existing = BulkImport.Existing.REFUSE;

  @Option(
      names = "--resume",
      description =
          "Continue an interrupted import without first searching for keys with another value.")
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
          "Where the keys are sorted; needs free space of three times their size. Default: the system's temporary directory.")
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
    if (spec.commandLine().getParseResult().hasMatchedOption("--tuple")) {
      throw new IllegalArgumentException(
          "import does not read tuples: give them in hexadecimal, as range --format writes them");
    }
    ReadOptions reading = readOptions();
    if (!files.stream().map(this::formatOf).toList().contains(KeyFormat.CSV)
        && !reading.choices().isEmpty()) {
      throw new IllegalArgumentException(
          "--quotes, --blanks, --comments and --repeated-headers apply only to csv");
    }
    if (base64 != null && files.stream().map(this::formatOf).anyMatch(KeyFormat.CSV::equals)) {
      throw new IllegalArgumentException("--base64 applies only to jsonl");
    }
    Imported done = cluster.withClient(client -> {
      try (BulkImport load = BulkImport.open(client, temporary)) {
        load.onExisting(existing);
        for (String file : files) {
          try (InputStream in =
              file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(Path.of(file))) {
            FileSink sink = new FileSink(file, load);
            formatOf(file).read(file, in, reading, sink);
            if (sink.keys == 0) {
              sink.warn("the file has no keys");
            }
          }
        }
        return run(load, options);
      } catch (IOException e) {
        throw new UncheckedIOException(
            "the import cannot read its input or write to " + temporary + ": " + e.getMessage(), e);
      }
    });
    output.print(
        done,
        out -> out.println("imported " + done.keys() + " keys"
            + (done.skipped() == 0
                ? ""
                : ", skipped " + done.skipped() + " that exist with another value")));
    return ExitCode.OK;
  }

  private ReadOptions readOptions() {
    Map<Part, Choice> choices = new EnumMap<>(Part.class);
    choices.compute(Part.QUOTES, (part, none) -> quotes);
    choices.compute(Part.BLANKS, (part, none) -> blanks);
    choices.compute(Part.COMMENTS, (part, none) -> comments);
    choices.compute(Part.REPEATED_HEADERS, (part, none) -> repeatedHeaders);
    boolean choosesColumns = Stream.of("--key-column", "--value-column", "--base64")
        .anyMatch(spec.commandLine().getParseResult()::hasMatchedOption);
    return new ReadOptions(
        keyColumn,
        valueColumn,
        choosesColumns,
        cluster.isHex(),
        choices,
        Optional.ofNullable(base64));
  }

  private Imported run(BulkImport load, BulkImport.Options options) throws IOException {
    try {
      long all = load.run(options, now -> report(now, load.sentBytes()));
      return new Imported(all - load.skipped(), load.skipped());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the import was interrupted", e);
    } finally {
      if (load.mayHaveWritten()) {
        cluster.markWritten("the import is incomplete: the same command continues it");
      }
    }
  }

  private record Imported(long keys, long skipped) {}

  /** Adds the keys of one file, and prints its warnings. */
  private final class FileSink implements KeyFormat.Sink {
    private final String file;
    private final BulkImport load;
    /** Without the directory, since it is sorted with every key. */
    private final String name;

    private long keys;
    private long warnings;

    FileSink(String file, BulkImport load) {
      this.file = file;
      this.name = String.valueOf(Path.of(file).getFileName());
      this.load = load;
    }

    @Override
    public void accept(Bytes key, Bytes value, long ttlMillis, long line) throws IOException {
      keys++;
      load.add(key, value, Duration.ofMillis(ttlMillis), name + ", line " + line);
    }

    @Override
    public void warn(String message) {
      if (++warnings <= MAX_WARNINGS + 1) {
        spec.commandLine()
            .getErr()
            .println("quorate: warning: " + file + ", "
                + (warnings <= MAX_WARNINGS ? message : "and more"));
      }
    }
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

  private void report(BulkImport.Progress now, long bytes) {
    if (progress == null) {
      progress = new Progress(() -> CompletableFuture.completedFuture(now.total()));
      reportedAt = System.nanoTime();
    } else if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
      reportedAt = System.nanoTime();
      spec.commandLine().getErr().println(progress.report(now.keys(), bytes));
    }
  }
}

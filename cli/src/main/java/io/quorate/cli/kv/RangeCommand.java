package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.file.KeyFormat;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.RangeOfKeys;
import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.datamove.backup.LeaseGrants;
import io.quorate.model.KeyRange;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate range}. */
@Command(
    name = "range",
    description =
        "Prints keys and values, separated by a tab, as of one revision over all regions.")
public final class RangeCommand implements Callable<Integer> {
  @Mixin
  private RangeOfKeys keys = new RangeOfKeys();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "0",
      description = "Maximum number of keys. Default: all.")
  private long limit;

  @Option(
      names = "--rev",
      paramLabel = "R",
      defaultValue = "0",
      description = "Read at revision R. Default: the newest.")
  private long revision;

  @Option(names = "--keys-only", description = "Print only keys, no values.")
  private boolean keysOnly;

  @Option(names = "--count-only", description = "Print only the number of keys.")
  private boolean countOnly;

  @Option(
      names = "--sort-by",
      paramLabel = "WHAT",
      description =
          "Sort field, one of: ${COMPLETION-CANDIDATES}. Default: key. Other orders need memory for all keys.")
  private @Nullable SortTarget sortBy;

  @Option(names = "--descending", description = "Sort in descending order.")
  private boolean descending;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "jsonl or csv: print keys, values and times to live as import reads them. A key under a lease gets the time to live of the lease.")
  private @Nullable KeyFormat format;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    KeyRange range = keys.range(cluster, true);
    boolean paged = !countOnly && (sortBy == null || sortBy == SortTarget.KEY);
    if (format != null && (keysOnly || countOnly || output.isJson())) {
      throw new IllegalArgumentException(
          "--format does not go with --keys-only, --count-only or --json");
    }
    return cluster.withClient(client -> {
      if (format != null) {
        format.writeHeader(output.writer());
      }
      if (paged) {
        printPages(client, range);
      } else {
        RangeResult result = client.range(range, options()).join();
        printHead(result.revision(), result.count(), result.more());
        printKeys(client, result.kvs(), true);
      }
      if (output.isJson()) {
        output.writer().println(countOnly ? "}" : "]}");
      }
      return ExitCode.OK;
    });
  }

  /** Holds one page in memory. */
  private void printPages(QuorateClient client, KeyRange range) {
    RangeOptions options = options();
    if (output.isJson()) {
      RangeResult all = client.range(range, options.withCountOnly()).join();
      options = options.at(revision == 0 ? all.revision() : revision);
      printHead(all.revision(), all.count(), limit > 0 && all.count() > limit);
    }
    PageReader pages = client.pages(range, options);
    boolean first = true;
    for (Optional<RangeResult> page = pages.next().join();
        page.isPresent();
        page = pages.next().join()) {
      printKeys(client, page.get().kvs(), first);
      first = false;
    }
  }

  private void printHead(long at, long count, boolean more) {
    if (output.isJson()) {
      output
          .writer()
          .print("{\"revision\":" + at + ",\"count\":" + count + ",\"more\":" + more
              + (countOnly ? "" : ",\"kvs\":["));
    } else if (countOnly) {
      output.writer().println(count);
    }
  }

  private void printKeys(QuorateClient client, List<KeyValue> kvs, boolean first) {
    Map<Long, Long> leaseSeconds = format == null ? Map.of() : LeaseGrants.secondsOf(client, kvs);
    PrintWriter out = output.writer();
    String separator = first ? "" : ",";
    for (KeyValue kv : kvs) {
      if (format != null) {
        format.write(
            out,
            kv.key(),
            kv.value(),
            kv.lease() == 0 ? kv.ttlMillis() : 1_000 * leaseSeconds.getOrDefault(kv.lease(), 1L),
            cluster.isHex());
      } else if (output.isJson()) {
        out.print(separator + Output.text(cluster.json(kv)));
        separator = ",";
      } else {
        out.print(cluster.text(kv.key())
            + (keysOnly ? "" : "\t" + cluster.text(kv.value()))
            + System.lineSeparator());
      }
    }
    Output.requireWritten(out);
  }

  private RangeOptions options() {
    RangeOptions options = RangeOptions.DEFAULT.withLimit(limit).at(revision);
    if (keysOnly) {
      options = options.withKeysOnly();
    }
    if (countOnly) {
      options = options.withCountOnly();
    }
    return options.sortedBy(
        sortBy == null ? SortTarget.KEY : sortBy,
        descending ? SortOrder.DESCENDING : SortOrder.ASCENDING);
  }
}

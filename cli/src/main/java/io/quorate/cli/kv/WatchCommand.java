package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.RangeOfKeys;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate watch}. Prints on the client's callback threads. The main thread waits for the
 * end.
 */
@Command(
    name = "watch",
    description = {
      "Prints every change of a key, a prefix or a range until interrupted, ordered by revision over all regions.",
      "Columns, separated by tabs: type, revision, key, value and, with --prev, the previous value."
    })
public final class WatchCommand implements Callable<Integer> {
  @Mixin
  private RangeOfKeys keys = new RangeOfKeys();

  @Option(
      names = "--rev",
      paramLabel = "R",
      defaultValue = "0",
      description = "Start revision, past or future. Default: the next one.")
  private long start;

  @Option(names = "--prev", description = "Also print the previous value of each key.")
  private boolean previous;

  @Option(names = "--no-put", description = "Print only deletions.")
  private boolean noPut;

  @Option(names = "--no-delete", description = "Print only puts.")
  private boolean noDelete;

  @Option(
      names = "--immediate",
      description = "Print changes immediately, ordered for each key but not over all regions.")
  private boolean immediate;

  @Option(
      names = "--any-replica",
      description = "Read from any replica of each region, not only from leaders.")
  private boolean anyReplica;

  @Option(
      names = "--progress",
      arity = "0..1",
      paramLabel = "TIME",
      fallbackValue = "5s",
      description =
          "Print the current progress revision after this time without changes. Default: ${FALLBACK-VALUE}.")
  private Duration progress = Duration.ZERO;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after N changes. Default: never.")
  private long count;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    return cluster.withClient(client -> {
      try {
        follow(client);
        return ExitCode.OK;
      } catch (CompletionException e) {
        if (e.getCause() instanceof QuorateException known) {
          throw known;
        }
        throw e;
      }
    });
  }

  private void follow(QuorateClient client) {
    WatchOptions options = new WatchOptions(
            start, previous, noPut, noDelete, immediate, anyReplica, progress)
        .withFragments();
    Printer printer = new Printer();
    try (Watch watch = client.watch(keys.range(cluster, true), options, printer)) {
      printer.begin(watch);
      watch.done().join();
    }
  }

  /** Prints the events, and closes the watch after the requested number. */
  private final class Printer implements WatchListener {
    private final AtomicLong left = new AtomicLong(count == 0 ? Long.MAX_VALUE : count);
    private final CompletableFuture<Watch> watch = new CompletableFuture<>();

    void begin(Watch opened) {
      watch.complete(opened);
    }

    @Override
    public void onUpdate(WatchUpdate update) {
      if (update.isProgress() && left.get() > 0) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("type", "progress");
        json.put("revision", update.revision());
        output.print(json, out -> out.println("PROGRESS\t" + update.revision()));
      }
      for (WatchEvent event : update.events()) {
        if (left.getAndDecrement() > 0) {
          print(event);
        }
      }
      if (left.get() <= 0) {
        Futures.ignore(watch.thenAccept(Watch::close));
      }
    }
  }

  private void print(WatchEvent event) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", event.type().name().toLowerCase(Locale.ROOT));
    json.put("revision", event.revision());
    if (event.type() == WatchEvent.Type.PUT) {
      json.putAll(cluster.json(event.kv()));
    } else {
      cluster.put(json, "key", event.key());
    }
    event.previous().ifPresent(before -> json.put("previous", cluster.json(before)));
    output.print(json, out -> print(out, event));
  }

  private void print(PrintWriter out, WatchEvent event) {
    StringBuilder line = new StringBuilder()
        .append(event.type())
        .append('\t')
        .append(event.revision())
        .append('\t')
        .append(cluster.text(event.key()));
    if (event.type() == WatchEvent.Type.PUT) {
      line.append('\t').append(cluster.text(event.kv().value()));
    }
    event
        .previous()
        .ifPresent(before -> line.append("\tprevious: ").append(cluster.text(before.value())));
    out.println(line);
  }
}

package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.RangeOfKeys;
import io.quorate.client.QuorateClient;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.feed.FeedRunner;
import io.quorate.datamove.sink.ChangeJson;
import io.quorate.datamove.sink.ChangeTarget;
import io.quorate.datamove.sink.ChangeTargetLoop;
import io.quorate.datamove.sink.FeedPlan;
import io.quorate.datamove.transfer.EachNamespace;
import io.quorate.datamove.transfer.ProgressListener;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate changes}. */
@Command(
    name = "changes",
    description = {
      "Prints all keys as of now and then every change, in revision order, until interrupted.",
      "With --json one object per line: type copy, put, delete or checkpoint. A checkpoint follows each batch.",
      "With --to-files or --to-kafka it stores them there, each exactly once, also after a restart."
    })
public final class ChangesCommand implements Callable<Integer> {
  /** How often files and topics store the position while there are no changes. */
  private static final Duration SINK_PROGRESS = Duration.ofSeconds(10);

  @Mixin
  private RangeOfKeys keys = new RangeOfKeys();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of this consumer. The cluster keeps the changes after its checkpoint for --keep-history. Default: the name of the topic or directory, else cli.")
  private @Nullable String name;

  @Option(
      names = "--from",
      paramLabel = "CHECKPOINT",
      description =
          "Continue after a printed checkpoint, or after a revision, without first delivering the existing keys. A stored checkpoint takes precedence.")
  private @Nullable String from;

  @Option(
      names = "--checkpoint-file",
      paramLabel = "FILE",
      description =
          "Store the checkpoint in a file after each batch, and continue there if it exists.")
  private @Nullable Path file;

  @Option(
      names = "--keep-history",
      paramLabel = "TIME",
      defaultValue = "1h",
      description =
          "How long a stopped consumer can still continue, at most 24h. Default: ${DEFAULT-VALUE}.")
  private Duration keepHistory = Duration.ZERO;

  @Option(names = "--prev", description = "Also print the previous value of each key.")
  private boolean previous;

  @Option(
      names = "--copy-only",
      description = "Exit when all existing keys and their checkpoint are printed.")
  private boolean copyOnly;

  @Option(
      names = "--all-namespaces",
      description =
          "Store the changes of every namespace, also of later ones, in DIR/NAME-ID or in the topic TOPIC.NAME-ID.")
  private boolean all;

  @Mixin
  private SinkOptions sink = new SinkOptions();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public Integer call() {
    boolean toSink = sink.isUsed();
    if (toSink && file != null) {
      throw new IllegalArgumentException(
          "--checkpoint-file is only for standard output: files and topics contain their checkpoint");
    }
    if (previous && !sink.hasPrevious()) {
      throw new IllegalArgumentException("--prev cannot be used with --to-kafka");
    }
    ChangeFeedOptions options = ChangeFeedOptions.of(
            name == null ? sink.name().orElse("cli") : name, keys.range(cluster, true))
        .withKeepHistory(keepHistory);
    ChangeFeedOptions feed = previous ? options.withPrevious() : options;
    Optional<Checkpoint> start = from();
    PrintWriter err = spec.commandLine().getErr();
    if (all) {
      if (!toSink || start.isPresent() || copyOnly) {
        throw new IllegalArgumentException(
            "--all-namespaces needs --to-files or --to-kafka, and cannot be used with --from or --copy-only");
      }
      return cluster.forAllNamespaces(operator -> new EachNamespace(
              operator,
              err::println,
              (namespace, client, lines) ->
                  store(client, feed, EachNamespace.label(namespace), lines))
          .run(listed -> {}));
    }
    return cluster.withClient(client -> {
      try {
        if (toSink) {
          store(client, start.map(feed::from).orElse(feed), "", err::println);
        } else {
          print(client, feed, start);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return ExitCode.OK;
    });
  }

  private Optional<Checkpoint> from() {
    Optional<Checkpoint> start = Optional.ofNullable(from).map(Checkpoint::parse);
    if (sink.parallel() > 1
        && start.filter(at -> !at.isCopied() || at.isInsideRevision()).isPresent()) {
      throw new IllegalArgumentException("--from " + from
          + " is in the middle of a copy or revision, which --parallel cannot continue");
    }
    return start;
  }

  private void store(
      QuorateClient client, ChangeFeedOptions feed, String part, Consumer<String> lines)
      throws InterruptedException {
    try (ChangeTarget target = sink.open(feed.name(), part, new ChangeJson(cluster::put))) {
      new ChangeTargetLoop(
              client,
              target,
              feed.withProgressEvery(SINK_PROGRESS),
              sink.parallel(),
              ChangeSinkOptions.DEFAULT
                  .withRetryFor(sink.retryFor().orElse(keepHistory))
                  .withCopyOnly(copyOnly),
              ProgressListener.ofLines(lines))
          .run();
    }
  }

  private void print(QuorateClient client, ChangeFeedOptions feed, Optional<Checkpoint> given)
      throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    // The id of the cluster is known from the first response on.
    client.placement().oracle().current().join();
    FeedPlan source = FeedPlan.of(client.placement().keyspaceId().join(), feed.range());
    Optional<CheckpointFile> stored = Optional.ofNullable(file).map(CheckpointFile::new);
    ChangeFeedOptions named = feed.withName(stored
        .map(CheckpointFile::id)
        .or(() -> name == null ? Optional.of(UUID.randomUUID().toString()) : Optional.empty())
        .map(id -> FeedNames.of(feed.name(), id))
        .orElse(feed.name()));
    try (ChangePrinter printer =
        new ChangePrinter(cluster, output, start(stored, source, given), stored)) {
      new FeedRunner(
              client,
              named,
              ChangeSinkOptions.DEFAULT.withLinger(Duration.ZERO).withCopyOnly(copyOnly),
              ProgressListener.ofLines(err::println),
              status -> status.stalled().ifPresent(time -> err.println(status.text("printed"))))
          .run(printer);
    }
  }

  private static Optional<Checkpoint> start(
      Optional<CheckpointFile> file, FeedPlan source, Optional<Checkpoint> given) {
    if (file.isEmpty()) {
      return given;
    }
    try {
      Optional<Checkpoint> start = file.get().read(source).or(() -> given);
      file.get().bind(source, start);
      return start;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use " + file.get().path() + ": " + e, e);
    }
  }
}

package io.quorate.datamove.sink;

import io.quorate.client.QuorateClient;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeParts;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.ChangeSinkLoop;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the changes of a range in a {@link ChangeTarget}, with one feed and one thread for each part. */
public final class ChangeTargetLoop {
  private static final long REPORT_SECONDS = 10;

  /** Time for the other parts to finish their requests after one part has failed. */
  private static final long STOP_SECONDS = 10;

  private final QuorateClient client;
  private final ChangeTarget target;
  private final ChangeFeedOptions feed;
  private final int parallel;
  private final ChangeSinkOptions options;
  private final Consumer<String> progress;

  /**
   * Creates a loop. It does nothing before {@link #run}.
   *
   * @param feed name, range and start of the whole feed
   * @param parallel maximum number of parts at the first start; later starts use the stored parts
   * @param progress receives lines for operators
   */
  public ChangeTargetLoop(
      QuorateClient client,
      ChangeTarget target,
      ChangeFeedOptions feed,
      int parallel,
      ChangeSinkOptions options,
      Consumer<String> progress) {
    this.client = client;
    this.target = target;
    this.feed = feed;
    this.parallel = parallel;
    this.options = options;
    this.progress = progress;
  }

  /** Runs until the thread is interrupted, a part fails, or all copies are complete and only they were requested. */
  public void run() throws InterruptedException {
    List<KeyRange> parts = plan().parts();
    List<ChangeSinkLoop> loops = new ArrayList<>();
    ExecutorService threads =
        Executors.newFixedThreadPool(parts.size(), DaemonThreads.named("changes"));
    try {
      CompletionService<@Nullable Void> running = new ExecutorCompletionService<>(threads);
      for (int i = 0; i < parts.size(); i++) {
        ChangeSink sink = target.sink(i + 1);
        ChangeSinkLoop loop =
            new ChangeSinkLoop(client, partOf(feed, parts, i), sink, options, this::reportRetry);
        loops.add(loop);
        var unused = running.submit(() -> {
          try (sink) {
            loop.run();
          }
          return null;
        });
      }
      await(running, loops);
    } finally {
      threads.shutdownNow();
      var unused = threads.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    }
  }

  private FeedPlan plan() throws InterruptedException {
    List<KeyRange> parts =
        ChangeParts.split(feed.range(), client.placement().listRegions().join(), parallel);
    FeedPlan fresh = new FeedPlan(client.placement().clusterId(), feed.range(), parts);
    try {
      FeedPlan plan = target.plan(fresh);
      if (plan.parts().size() != parallel) {
        progress.accept("the feed has " + plan.parts().size() + " parts");
      }
      return plan;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private static ChangeFeedOptions partOf(ChangeFeedOptions feed, List<KeyRange> parts, int i) {
    return new ChangeFeedOptions(
        parts.size() == 1 ? feed.name() : feed.name() + "/" + (i + 1),
        parts.get(i),
        feed.start(),
        feed.previous(),
        feed.keepHistory(),
        feed.progressEvery());
  }

  private void reportRetry(IOException failure) {
    progress.accept("storing changes failed and is retried: " + failure.getMessage());
  }

  private void await(CompletionService<@Nullable Void> running, List<ChangeSinkLoop> loops)
      throws InterruptedException {
    int left = loops.size();
    while (left > 0) {
      Future<@Nullable Void> ended = running.poll(REPORT_SECONDS, TimeUnit.SECONDS);
      if (ended == null) {
        progress.accept(position(loops.stream().map(ChangeSinkLoop::stored).toList(), newest()));
        continue;
      }
      try {
        ended.get();
        left--;
      } catch (ExecutionException e) {
        throw new CompletionException(e.getCause());
      }
    }
  }

  /** Returns the newest revision; empty while the cluster does not respond. */
  private Optional<Long> newest() {
    try {
      return Optional.of(client.snapshot().join().revision());
    } catch (CompletionException e) {
      return Optional.empty();
    }
  }

  /** Describes the progress of all parts. Pure. */
  static String position(List<Optional<Checkpoint>> parts, Optional<Long> newest) {
    long copying =
        parts.stream().filter(part -> part.isEmpty() || !part.get().isCopied()).count();
    if (copying > 0) {
      return "copying, " + (parts.size() - copying) + " of " + parts.size() + " parts complete";
    }
    long stored = parts.stream()
        .flatMap(Optional::stream)
        .mapToLong(Checkpoint::revision)
        .min()
        .orElse(0);
    return "stored up to revision " + stored
        + newest
            .map(revision -> ", " + Math.max(0, revision - stored) + " revisions behind")
            .orElse("; the cluster does not respond");
  }
}

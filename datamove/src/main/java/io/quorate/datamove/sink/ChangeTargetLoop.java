package io.quorate.datamove.sink;

import io.quorate.client.QuorateClient;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeParts;
import io.quorate.client.changes.ChangeSink;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.feed.FeedRunner;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Stores the changes of a range in a {@link ChangeTarget}, with one feed and one thread for each
 * part.
 */
public final class ChangeTargetLoop {

  private final QuorateClient client;
  private final ChangeTarget target;
  private final ChangeFeedOptions feed;
  private final int parallel;
  private final ChangeSinkOptions options;
  private final ProgressListener listener;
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
    this(client, target, feed, parallel, options, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress. */
  public ChangeTargetLoop(
      QuorateClient client,
      ChangeTarget target,
      ChangeFeedOptions feed,
      int parallel,
      ChangeSinkOptions options,
      ProgressListener listener) {
    this.client = client;
    this.target = target;
    this.feed = feed;
    this.parallel = parallel;
    this.options = options;
    this.listener = listener;
    this.progress = listener::onLine;
  }

  /**
   * Runs until the thread is interrupted, a part fails, or all copies are complete and only they
   * were requested.
   */
  public void run() throws InterruptedException {
    List<KeyRange> parts = plan().parts();
    ChangeFeedOptions named = feed.withName(FeedNames.of(feed.name(), target.id()));
    List<ChangeSink> sinks =
        IntStream.rangeClosed(1, parts.size()).mapToObj(target::sink).toList();
    try {
      new FeedRunner(
              client, named, options, listener, status -> progress.accept(status.text("stored")))
          .run(parts, sinks);
    } finally {
      sinks.forEach(this::close);
    }
  }

  private void close(ChangeSink sink) {
    try {
      sink.close();
    } catch (IOException e) {
      // Every stored batch is durable already.
      progress.accept("closing the destination failed: " + e.getMessage());
    }
  }

  private FeedPlan plan() throws InterruptedException {
    List<KeyRange> parts =
        ChangeParts.split(feed.range(), client.placement().listRegions().join(), parallel);
    FeedPlan fresh = new FeedPlan(client.placement().keyspaceId().join(), feed.range(), parts);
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
}

package io.quorate.datamove.mirror;

import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.feed.FeedRunner;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys with a prefix into another cluster and applies every later change there. The
 * checkpoint is a key of the target, written after everything up to it: at each checkpoint the copy
 * equals the source as of one revision. Of several mirrors with the same name one works and the
 * others wait.
 */
public final class MirrorLoop {

  private final QuorateClient source;
  private final MirrorTarget target;
  private final Settings settings;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private volatile @Nullable FeedRunner runner;

  /**
   * Settings of a mirror.
   *
   * @param name distinguishes the mirrors into one cluster
   * @param prefix keys to copy; empty: all
   * @param into replaces the prefix in the target
   * @param keepHistory how long the source keeps changes for a mirror that is not running
   * @param equalAt revision of the source at which the target has the same keys already, and no
   *     copy is needed
   * @param withoutAuth whether to accept a target without authentication although the source
   *     requires it
   */
  public record Settings(
      String name,
      Bytes prefix,
      Bytes into,
      Duration keepHistory,
      Optional<Long> equalAt,
      boolean withoutAuth) {
    /** Creates the settings of a mirror whose target must be as closed as its source. */
    public Settings(
        String name, Bytes prefix, Bytes into, Duration keepHistory, Optional<Long> equalAt) {
      this(name, prefix, into, keepHistory, equalAt, false);
    }

    /** Creates the settings of a mirror that begins with a copy. */
    public Settings(String name, Bytes prefix, Bytes into, Duration keepHistory) {
      this(name, prefix, into, keepHistory, Optional.empty());
    }
  }

  /** Creates a mirror into another Quorate cluster. */
  public MirrorLoop(
      QuorateClient source, QuorateClient target, Settings settings, Consumer<String> progress) {
    this(source, new ClusterTarget(target), settings, progress);
  }

  public MirrorLoop(
      QuorateClient source, MirrorTarget target, Settings settings, Consumer<String> progress) {
    this(source, target, settings, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress. */
  public MirrorLoop(
      QuorateClient source, MirrorTarget target, Settings settings, ProgressListener listener) {
    this.source = source;
    this.target = target;
    this.settings = settings;
    this.listener = listener;
    this.progress = listener::onLine;
  }

  /**
   * Returns the number of revisions of the source that are not in the target yet, measured once a
   * second; {@link Long#MAX_VALUE} while it is unknown.
   */
  public long behind() {
    FeedRunner running = runner;
    return running == null ? Long.MAX_VALUE : running.behind();
  }

  /**
   * Runs until the thread is interrupted or the mirror cannot continue. Waits while the source or
   * the target is unavailable, unless it has been so from the start.
   */
  public void run() throws InterruptedException {
    try (MirrorTarget to = target) {
      boolean closedSource = new AuthTarget(source).isEnabled();
      long cluster = source.placement().keyspaceId().join();
      MirrorSink sink = new MirrorSink(source, to, settings, cluster);
      requireDistinct(cluster);
      // Before the lock: a process with other options must not wait as a standby.
      sink.requireSameSource();
      if (closedSource && !settings.withoutAuth() && !to.isAuthEnabled()) {
        if (!sink.hasStarted()) {
          throw AuthTarget.openTarget();
        }
        progress.accept("warning: the source requires authentication and the target does not");
      }
      ChangeFeedOptions feed = ChangeFeedOptions.of(
              FeedNames.of("mirror-" + settings.name(), Long.toHexString(to.cluster())),
              KeyRange.prefix(settings.prefix()))
          .withKeepHistory(settings.keepHistory());
      FeedRunner running = new FeedRunner(
          source,
          feed,
          ChangeSinkOptions.DEFAULT.withRetryFor(settings.keepHistory()),
          listener,
          status -> progress.accept(
              sink.isLocked()
                  ? status.text("mirrored")
                  : "waiting for the lock of mirror " + settings.name() + " in the target"));
      runner = running;
      running.run(sink);
    }
  }

  /** A mirror into its own keys would copy its copies without end. */
  private void requireDistinct(long cluster) {
    if (cluster == target.cluster()
        && KeyRange.prefix(settings.prefix()).overlaps(KeyRange.prefix(settings.into()))) {
      throw new BackupException(
          "the target is the source, and the prefixes overlap: check the addresses, or choose another --into-prefix");
    }
  }
}

package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Copies the keys with a prefix into another cluster and applies every later change there. The checkpoint is a key of the
 * target, written after everything up to it: at each checkpoint the copy equals the source as of one revision. Of several
 * mirrors with the same name one works and the others wait.
 */
public final class MirrorLoop {
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long MEASURE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int MEASURES_PER_REPORT = 10;

  private final QuorateClient source;
  private final MirrorTarget target;
  private final Settings settings;
  private final Consumer<String> progress;
  private final Bytes checkpointKey;
  private volatile long behind;

  /**
   * Settings of a mirror.
   *
   * @param name distinguishes the mirrors into one cluster
   * @param prefix keys to copy; empty: all
   * @param into replaces the prefix in the target
   * @param keepHistory how long the source keeps changes for a mirror that is not running
   * @param equalAt revision of the source at which the target has the same keys already, and no copy is needed
   */
  public record Settings(
      String name, Bytes prefix, Bytes into, Duration keepHistory, Optional<Long> equalAt) {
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
    this.source = source;
    this.target = target;
    this.settings = settings;
    this.progress = progress;
    this.checkpointKey = MirrorTarget.OWN_KEYS.concat(Bytes.utf8(settings.name() + "/checkpoint"));
  }

  /** Returns the number of revisions of the source that are not in the target yet, measured once a second. */
  public long behind() {
    return behind;
  }

  /** Runs until the thread is interrupted or the mirror cannot continue. */
  public void run() throws InterruptedException {
    try (MirrorTarget acquired = target) {
      acquired.acquire(settings.name());
      Optional<Checkpoint> start = acquired
          .get(checkpointKey)
          .map(value -> Checkpoint.parse(value.toUtf8()))
          .or(() -> settings.equalAt().map(Checkpoint::after));
      if (start.isEmpty() && acquired.hasKeys(settings.into())) {
        throw new BackupException("the target already has keys with the prefix " + settings.into()
            + ": delete them first, or choose another --into-prefix");
      }
      ChangeFeedOptions options = ChangeFeedOptions.of(
              "mirror-" + settings.name(), KeyRange.prefix(settings.prefix()))
          .withKeepHistory(settings.keepHistory());
      try (ChangeFeed feed = ChangeFeed.open(source, start.map(options::from).orElse(options))) {
        follow(feed);
      }
    }
  }

  private void follow(ChangeFeed feed) throws InterruptedException {
    long measured = System.nanoTime();
    for (int measures = 0; true; ) {
      Optional<ChangeBatch> batch = feed.poll(POLL);
      if (batch.isPresent()) {
        apply(batch.get());
        feed.commit(batch.get().checkpoint());
      }
      if (System.nanoTime() - measured >= MEASURE_NANOS) {
        measured = System.nanoTime();
        behind =
            Math.max(0, source.snapshot().join().revision() - feed.position().revision());
        if (++measures % MEASURES_PER_REPORT == 0) {
          report(feed.position());
        }
      }
    }
  }

  private void report(Checkpoint at) {
    progress.accept(
        at.isCopied()
            ? "mirrored up to revision " + at.revision() + ", " + behind + " revisions behind"
            : "copying revision " + at.revision());
  }

  /** Applies the last change of each key, and then the checkpoint. Safe to repeat. */
  private void apply(ChangeBatch batch) throws InterruptedException {
    Map<Bytes, Optional<Bytes>> last = new LinkedHashMap<>();
    for (KeyValue kv : batch.copied()) {
      put(last, kv.key(), Optional.of(kv.value()));
    }
    for (WatchEvent event : batch.changes()) {
      put(
          last,
          event.key(),
          event.type() == WatchEvent.Type.PUT ? Optional.of(event.kv().value()) : Optional.empty());
    }
    target.write(last);
    target.write(Map.of(checkpointKey, Optional.of(Bytes.utf8(batch.checkpoint().toString()))));
  }

  private void put(Map<Bytes, Optional<Bytes>> last, Bytes key, Optional<Bytes> value) {
    if (!key.startsWith(MirrorTarget.OWN_KEYS) && !key.startsWith(MigrationKeys.PREFIX)) {
      last.put(settings.into().concat(key.slice(settings.prefix().length(), key.length())), value);
    }
  }
}

package io.quorate.soak.watch;

import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.KeyRange;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Watcher that closes its watch after some updates and resumes it after the last received revision,
 * possibly with another client. A lazy watcher handles updates slowly. Owned by a soak test. The
 * clients' callback threads deliver the updates.
 */
final class ResumingWatcher implements Watcher {
  private static final int MAX_UPDATES = 100;
  private static final long LAZY_NANOS_MAX = 20_000_000;
  /**
   * Duration of the long pauses of a lazy watcher. On average, it makes one such pause per
   * {@link #ASLEEP_SHARE} updates, so that the client's buffer overflows.
   */
  private static final long ASLEEP_NANOS = 2_000_000_000;

  private static final int ASLEEP_SHARE = 100;

  private final List<QuorateClient> clients;
  private final KeyRange range;
  private final WatchOptions options;
  private final WatchedRecord record;
  private final AtomicLong resumes;
  private final boolean lazy;
  private final Random random;

  // Guarded by this.
  private @Nullable Watch watch;
  private int generation;
  private int left;
  private boolean closed;
  private @Nullable String failure;

  ResumingWatcher(
      List<QuorateClient> clients,
      KeyRange range,
      WatchOptions options,
      WatchedRecord record,
      AtomicLong resumes,
      boolean lazy,
      long seed) {
    this.clients = clients;
    this.range = range;
    this.options = options;
    this.record = record;
    this.resumes = resumes;
    this.lazy = lazy;
    this.random = new Random(seed);
  }

  @Override
  public KeyRange range() {
    return range;
  }

  @Override
  public WatchedRecord record() {
    return record;
  }

  synchronized void open() {
    if (closed) {
      return;
    }
    int ownGeneration = ++generation;
    left = 1 + random.nextInt(MAX_UPDATES);
    QuorateClient client = clients.get(random.nextInt(clients.size()));
    watch = client.watch(range, options.from(record.frontier() + 1), new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {
        receive(ownGeneration, update);
      }

      @Override
      public void onEnd(Throwable cause) {
        failed(ownGeneration, cause);
      }
    });
  }

  private void receive(int from, WatchUpdate update) {
    if (lazy) {
      pause();
    }
    synchronized (this) {
      // Ignore late updates of a closed watch. The new watch receives them again.
      if (from != generation || closed) {
        return;
      }
      record.take(update);
      Watch open = watch;
      if (--left == 0 && open != null) {
        open.close();
        resumes.incrementAndGet();
        open();
      }
    }
  }

  private void pause() {
    Waits.pause(Duration.ofNanos(
        random.nextInt(ASLEEP_SHARE) == 0 ? ASLEEP_NANOS : random.nextLong(LAZY_NANOS_MAX)));
  }

  private synchronized void failed(int from, Throwable cause) {
    if (from == generation && !closed) {
      failure = record.name() + " ended: " + cause;
    }
  }

  @Override
  public synchronized void requestProgress() {
    Watch open = watch;
    if (open != null) {
      open.requestProgress();
    }
  }

  @Override
  public synchronized @Nullable String failure() {
    return failure;
  }

  @Override
  public synchronized void close() {
    closed = true;
    Watch open = watch;
    if (open != null) {
      open.close();
    }
  }
}

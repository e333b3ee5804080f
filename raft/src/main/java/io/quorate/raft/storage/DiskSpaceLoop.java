package io.quorate.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.concurrent.TaskScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free space of a data directory and manages the ballast file. It must be opened
 * before the process's database and closed after it. Thread-safe; measures on its own thread.
 *
 * @hidden
 */
@Internal
public final class DiskSpaceLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceLoop.class);

  private static final Duration PERIOD = Duration.ofMillis(200);

  private final Path directory;
  private final SpaceConfig config;
  private final BallastStore ballast;
  private final TaskScheduler thread;

  @GuardedBy("this")
  private Consumer<Boolean> listener = DiskSpaceLoop::ignore;

  @GuardedBy("this")
  private LongSupplier compactionBytes = () -> 0;

  @GuardedBy("this")
  private boolean unreadable;

  private volatile DiskSpace space = new DiskSpace(0, Long.MAX_VALUE);
  private volatile SpaceLimits limits = new SpaceLimits(0, 0);
  private volatile boolean full;
  private volatile long reclaimable;

  private DiskSpaceLoop(Path directory, SpaceConfig config) {
    this.directory = directory;
    this.config = config;
    this.ballast = new BallastStore(directory);
    this.thread = new TaskScheduler("disk-space");
  }

  /**
   * Measures once. If the space is too small for opening a database, deletes the ballast file
   * immediately.
   */
  public static DiskSpaceLoop open(Path directory, SpaceConfig config) {
    DiskSpaceLoop loop = new DiskSpaceLoop(directory, config);
    loop.measure();
    loop.thread.task("measurement of the disk space", loop::measure).every(PERIOD);
    return loop;
  }

  private synchronized void measure() {
    try {
      DiskSpace now = config.reader().read(directory);
      limits = config.limits(now.capacity());
      space = now;
      unreadable = false;
      boolean before = full;
      // With more free space than used space, any compaction fits.
      long compaction = now.available() > now.capacity() / 2 ? 0 : compactionBytes.getAsLong();
      full =
          limits.isFull(before, limits.availableDuring(compaction, now.available()), reclaimable);
      adjustBallast(now.available());
      if (full != before) {
        LOG.warn(
            "{}: data={} available_bytes={} reserve_bytes={} compaction_bytes={}",
            full
                ? "free disk space is below the reserve"
                : "free disk space is above the reserve again",
            directory,
            now.available(),
            limits.reserve(),
            compaction);
        listener.accept(full);
      }
    } catch (IOException | RuntimeException e) {
      // The first measurement must not keep the process from starting.
      if (!unreadable) {
        LOG.warn("measuring the disk space failed: data={} cause={}", directory, e.toString());
      }
      unreadable = true;
    }
  }

  private void adjustBallast(long available) throws IOException {
    if (limits.ballast() == 0) {
      return;
    }
    long held = ballast.size();
    if (held > 0 && limits.needsBallast(available)) {
      ballast.delete();
      LOG.warn("ballast file deleted, disk nearly full: data={} bytes={}", directory, held);
    } else if (!full && limits.canAddBallast(available, limits.ballast() - held)) {
      ballast.grow(limits.ballast() - held);
    }
  }

  /** Sets the bytes that are being freed. They may take a part of the reserve meanwhile. */
  public void setReclaimable(long bytes) {
    reclaimable = bytes;
  }

  /**
   * Keeps space free for a compaction of the supplied size, until {@link #removeListener} is
   * called.
   */
  public synchronized void reserveForCompaction(LongSupplier bytes) {
    compactionBytes = bytes;
  }

  /** Returns whether less than the reserve is free. */
  public boolean isFull() {
    return full;
  }

  /** Returns the last measured values. */
  public DiskSpace space() {
    return space;
  }

  /** Returns the free space below which the disk counts as full. */
  public long reserve() {
    return limits.reserve();
  }

  /**
   * Reports the current state immediately and each change on the loop's thread. The listener must
   * be fast. It replaces the previous listener.
   */
  public synchronized void onChange(Consumer<Boolean> next) {
    listener = next;
    next.accept(full);
  }

  private static void ignore(boolean full) {}

  /** Removes the listener and the supplier. Neither is called after this method returns. */
  public synchronized void removeListener() {
    compactionBytes = () -> 0;
    listener = DiskSpaceLoop::ignore;
  }

  @Override
  public void close() {
    removeListener();
    thread.interrupt(Duration.ZERO);
  }
}

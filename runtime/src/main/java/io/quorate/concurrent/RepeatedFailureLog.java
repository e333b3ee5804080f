package io.quorate.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs the failures of a task that is repeated: the first with its stack trace, the same one again
 * in one line and after pauses that double. Thread-safe.
 */
public final class RepeatedFailureLog {
  private static final long PAUSE_MIN = Duration.ofSeconds(1).toNanos();
  private static final long PAUSE_MAX = Duration.ofMinutes(10).toNanos();

  /** A failure that did not occur for so long counts as a new one. */
  private static final long FORGOTTEN_AFTER = Duration.ofMinutes(1).toNanos();

  private final String event;
  private final BiConsumer<String, @Nullable Throwable> log;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private String last = "";

  @GuardedBy("this")
  private long failedAt;

  @GuardedBy("this")
  private long loggedAt;

  @GuardedBy("this")
  private long pause;

  @GuardedBy("this")
  private long unlogged;

  /**
   * @param event what failed, and what follows from it
   * @param log writes a line, with a stack trace if there is a throwable
   */
  public RepeatedFailureLog(String event, BiConsumer<String, @Nullable Throwable> log) {
    this(event, log, System::nanoTime);
  }

  RepeatedFailureLog(
      String event, BiConsumer<String, @Nullable Throwable> log, LongSupplier nanoTime) {
    this.event = event;
    this.log = log;
    this.nanoTime = nanoTime;
  }

  /** Logs the failure unless it is the last one again and its pause is not over. */
  public void failed(Throwable failure) {
    failed(place(failure), "cause=" + failure, failure);
  }

  /**
   * Same for an expected failure, which needs no stack trace. All such failures count as the same.
   *
   * @param details pairs of {@code key=value}
   */
  public void failed(String details) {
    failed(event, details, null);
  }

  private synchronized void failed(String place, String details, @Nullable Throwable failure) {
    long now = nanoTime.getAsLong();
    boolean repeated = place.equals(last) && now - failedAt < FORGOTTEN_AFTER;
    last = place;
    failedAt = now;
    if (!repeated) {
      log.accept(failure == null ? event + ": " + details : event, failure);
      pause = PAUSE_MIN;
    } else if (now - loggedAt >= pause) {
      log.accept(event + ": repeated=" + (unlogged + 1) + " " + details, null);
      pause = Math.min(PAUSE_MAX, 2 * pause);
    } else {
      unlogged++;
      return;
    }
    unlogged = 0;
    loggedAt = now;
  }

  /** Not the message: it may contain numbers that change each time. */
  private static String place(Throwable failure) {
    StackTraceElement[] stack = failure.getStackTrace();
    return failure.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]);
  }
}

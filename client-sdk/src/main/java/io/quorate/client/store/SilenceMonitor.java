package io.quorate.client.store;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Notices that a store is silent while requests or watches wait for it, and then looks for the new
 * leaders of their regions. So they follow an election without a timeout. A store that is merely
 * slow responds to a ping, and keeps them. Confined to the link's loop, except for
 * {@link #isSilent}.
 *
 * @hidden
 */
@Internal
public final class SilenceMonitor {
  /** Together with a late ping this is less than an election timeout. */
  private static final long REQUEST_QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** A watch may be quiet for ever, and costs one ping in this time. */
  private static final long WATCH_QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PING_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);
  private static final long SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Regions that have elected no leader after this time are searched less often. */
  private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long LATE_SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The requests or watches on one stream. Called on the loop. */
  public interface Waiters {
    boolean isEmpty();

    Collection<RegionDescriptor> regions();

    /** Sends those that another store can serve by now to that store. */
    void redirect();
  }

  private final StoreId store;
  private final StoreLink link;
  private final LeaderSearch search;
  private final Waiters waiters;
  private final long quietNanos;
  private final EarliestTimer timer;
  private volatile boolean silent;
  private volatile long pingedNanos = System.nanoTime();
  private boolean pinging;
  private long quietSinceNanos = System.nanoTime();
  private long searchedNanos = System.nanoTime();

  private SilenceMonitor(
      StoreId store, StoreLink link, LeaderSearch search, Waiters waiters, long quietNanos) {
    this.store = store;
    this.link = link;
    this.search = search;
    this.waiters = waiters;
    this.quietNanos = quietNanos;
    this.timer = new EarliestTimer(link.channel().loop(), this::check);
  }

  static SilenceMonitor ofRequests(
      StoreId store, StoreLink link, LeaderSearch search, Waiters requests) {
    return new SilenceMonitor(store, link, search, requests, REQUEST_QUIET_NANOS);
  }

  public static SilenceMonitor ofWatches(
      StoreId store, StoreLink link, LeaderSearch search, Waiters watches) {
    return new SilenceMonitor(store, link, search, watches, WATCH_QUIET_NANOS);
  }

  /** Called before the first waiter is added. */
  public void onWaiting(long nowNanos) {
    quietSinceNanos = nowNanos;
    timer.runBy(silent ? searchedNanos + SEARCH_PAUSE_NANOS : nowNanos + quietNanos);
  }

  /** Called for each message of the store. */
  public void onReceived(long nowNanos) {
    quietSinceNanos = nowNanos;
    if (silent) {
      silent = false;
    }
  }

  /**
   * Returns whether the store has not responded since a ping was late. Pings it again now and then,
   * so that a caller that avoids it learns of its return. Thread-safe.
   */
  boolean isSilent(long nowNanos) {
    if (silent && nowNanos - pingedNanos >= PING_TIMEOUT.toNanos()) {
      pingedNanos = nowNanos;
      onLoop(this::ping);
    }
    return silent;
  }

  private void check() {
    if (waiters.isEmpty()) {
      return;
    }
    long now = System.nanoTime();
    if (!silent && now - quietSinceNanos < quietNanos) {
      timer.runBy(quietSinceNanos + quietNanos);
      return;
    }
    if (!silent || now - pingedNanos >= PING_TIMEOUT.toNanos()) {
      ping();
    }
    if (!silent && now - pingedNanos < PING_LATE_NANOS) {
      timer.runBy(pingedNanos + PING_LATE_NANOS);
      return;
    }
    silent = true;
    searchedNanos = now;
    timer.runBy(now
        + (now - quietSinceNanos < ELECTION_NANOS ? SEARCH_PAUSE_NANOS : LATE_SEARCH_PAUSE_NANOS));
    waiters.redirect();
    search.find(store, waiters.regions(), () -> onLoop(this::redirect));
  }

  private void redirect() {
    if (silent) {
      waiters.redirect();
    }
  }

  private void ping() {
    if (pinging) {
      return;
    }
    pinging = true;
    pingedNanos = System.nanoTime();
    Futures.ignore(link.responds(PING_TIMEOUT)
        .thenAccept(responds -> onLoop(() -> {
          pinging = false;
          if (responds) {
            onReceived(System.nanoTime());
          } else if (pingedNanos - quietSinceNanos > 0) {
            silent = true;
          }
        })));
  }

  private void onLoop(Runnable task) {
    try {
      link.channel().loop().execute(task);
    } catch (RejectedExecutionException loopEnded) {
      // The client was closed, which ends its requests and watches.
    }
  }
}

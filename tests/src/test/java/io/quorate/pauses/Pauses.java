package io.quorate.pauses;

import java.time.LocalTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides where threads pause. Each period arms another share of the sites, and an armed site
 * pauses about twice however often it is passed. Rare sites are armed more often than hot ones,
 * whose pauses would slow the load that a race needs.
 *
 * <p>Each phase draws a package, whose sites get a larger share. It also draws a busy thread that
 * becomes slow: it sleeps most of the time, in short or in long pauses, so that work piles up
 * behind it. In half of the phases the other threads pause only at rare sites, so that this work
 * arrives.
 *
 * <p>Thread-safe. The counters of sites are racy on purpose: synchronization would hide races.
 */
public final class Pauses {
  private static final int PERIOD_MILLIS = 500;
  private static final int PERIODS_PER_PHASE = 4;
  private static final int MAX_SITES = 200_000;

  /** Longest pause at a rare site. */
  private static final int MAX_PAUSE_MILLIS = Integer.getInteger("pauses.millis", 120);

  private static final int MAX_HOT_MILLIS = 1 + MAX_PAUSE_MILLIS / 3;

  /** Shares of the sites that are armed: of the hot ones, the rare ones, and those in focus. */
  private static final double HOT_SHARE = 0.003;

  private static final double RARE_SHARE = 0.05;
  private static final double FOCUS_SHARE = Integer.getInteger("pauses.percent", 12) / 100.0;

  /** Parts of its time that a thread may sleep. */
  private static final double ASLEEP = 0.15;

  private static final double SLOW_ASLEEP = 0.9;

  private static final long SEED = Long.getLong("pauses.seed", System.nanoTime());
  private static final Pattern SELECTED = Pattern.compile(System.getProperty("pauses.sites", ""));

  private static final class Site {
    final String packageName;
    final String name;
    final boolean selected;
    int hits;
    int pauses;

    /** Hits per period, as a moving average. */
    double rate;

    /** Pauses that are left in this period, and the chance of each hit to be one. */
    int left;

    double chance;

    /** Whether the slow thread pauses here in this period. */
    boolean slows;

    Site(String className, String place) {
      packageName = className.substring(0, className.lastIndexOf('.') + 1);
      name = className + "." + place;
      selected = SELECTED.matcher(name).find();
    }

    boolean isRare() {
      return rate < 1;
    }
  }

  /** The milliseconds that a thread may still sleep. */
  private static final class Credit {
    double millis;
    long atNanos = System.nanoTime();
  }

  private static final Site[] sites = new Site[MAX_SITES];
  private static final ThreadLocal<Credit> credits = ThreadLocal.withInitial(Credit::new);
  private static volatile int count;
  private static volatile boolean enabled = true;

  /** The site that selects the slow thread of this phase, until a thread passes it. */
  private static @Nullable Site drawn;

  private static @Nullable Thread slow;

  /** Longest pause of the slow thread at a hot site, in this phase. */
  private static int slowMillis = 1;

  private Pauses() {}

  static synchronized int register(String className, String place) {
    int number = count;
    sites[number] = new Site(className, place);
    count = number + 1;
    return number;
  }

  /** Starts or stops the pauses with the next period. They are on when the JVM starts. */
  public static void setEnabled(boolean on) {
    enabled = on;
  }

  /** Returns the number of sites at which a thread has paused. */
  public static long pausedSites() {
    return all().stream().filter(site -> site.pauses > 0).count();
  }

  /** Called by the instrumented code. */
  @SuppressWarnings("ReferenceEquality") // Sites and threads are identities.
  public static void at(int number) {
    Site site = sites[number];
    site.hits++;
    if (site == drawn) {
      drawn = null;
      slow = Thread.currentThread();
    }
    if (site.slows && Thread.currentThread() == slow) {
      // Otherwise a loop would use up the credit before the thread reaches the sites behind it.
      if (ThreadLocalRandom.current().nextDouble() < 10 * site.chance) {
        pause(site, SLOW_ASLEEP, slowMillis);
      }
    } else if (site.left > 0 && ThreadLocalRandom.current().nextDouble() < site.chance) {
      pause(site, ASLEEP, MAX_HOT_MILLIS);
    }
  }

  private static void pause(Site site, double asleep, int hotMillis) {
    boolean rare = site.isRare();
    Credit credit = credits.get();
    long now = System.nanoTime();
    credit.millis = Math.min(100, credit.millis + (now - credit.atNanos) / 1e6 * asleep);
    credit.atNanos = now;
    if (credit.millis < (rare ? -400 : 0)) {
      return;
    }
    int millis = 1 + ThreadLocalRandom.current().nextInt(rare ? MAX_PAUSE_MILLIS : hotMillis);
    credit.millis -= millis;
    site.left--;
    site.pauses++;
    log(millis + " ms thread=" + Thread.currentThread().getName() + " site=" + site.name);
    try {
      // Not park, which would use up a wake-up that the product waits for.
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("JavaTimeDefaultTimeZone") // As in the log of the servers.
  private static void log(String text) {
    System.err.println(LocalTime.now() + " PAUSE " + text);
  }

  private static List<Site> all() {
    return Arrays.asList(Arrays.copyOf(sites, count));
  }

  static void start() {
    new Timer("pauses", /* isDaemon= */ true).schedule(new Periods(), 0, PERIOD_MILLIS);
  }

  private static final class Periods extends TimerTask {
    private final SplittableRandom random = new SplittableRandom(SEED);
    private long period;
    private String focus = "";
    private boolean othersPause;

    @Override
    public void run() {
      boolean on = enabled;
      if (on && period++ % PERIODS_PER_PHASE == 0) {
        beginPhase();
      }
      for (Site site : all()) {
        site.rate = 0.95 * site.rate + 0.05 * site.hits;
        site.hits = 0;
        site.chance = Math.min(0.8, 2 / site.rate);
        double draw = on && site.selected ? random.nextDouble() : 1;
        double share = site.isRare() ? RARE_SHARE : HOT_SHARE;
        boolean armed = draw < (site.packageName.equals(focus) ? FOCUS_SHARE : share);
        site.left = armed && (othersPause || site.isRare()) ? 3 : 0;
        site.slows = draw < FOCUS_SHARE;
      }
    }

    private void beginPhase() {
      List<Site> used =
          all().stream().filter(site -> site.selected && site.hits > 0).toList();
      if (!used.isEmpty()) {
        focus = used.get(random.nextInt(used.size())).packageName;
        // The hottest of a few sites, since timers pass most of them.
        Site site = random
            .ints(4, 0, used.size())
            .mapToObj(used::get)
            .max(Comparator.comparingDouble(one -> one.rate))
            .orElseThrow();
        othersPause = random.nextBoolean();
        slowMillis = 1 + (MAX_HOT_MILLIS >> random.nextInt(6));
        slow = null;
        drawn = site;
        log("phase of package=" + focus + " and the next thread at site=" + site.name);
      }
    }
  }
}

package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.region.storage.FeatureLevels;
import io.quorate.region.storage.TestStore;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas between four stores with real databases, while every kind of command is applied,
 * regions split and merge, leaders change, downloads break and stores are killed. Raft and PD are
 * models, and one thread runs everything, so a seed repeats its run.
 *
 * <p>After each batch, installation and start, a replica must equal a reference at the same index.
 * When the faults end, every move must end. A store without replicas must hold no data.
 */
final class MoveSimulation {
  private static final int SEEDS = 6;
  private static final int STEPS = 500;
  private static final int SHOWN_EVENTS = 20;
  private static final Map<Long, Set<MoveEvent>> EVENTS = new ConcurrentHashMap<>();

  @TempDir
  Path directory;

  @Seeds(SEEDS)
  void movedReplicasEqualOneThatNeverMoved(long seed) {
    try (MoveCluster cluster = new MoveCluster(seed, directory);
        LoggedErrors errors = new LoggedErrors()) {
      try {
        play(cluster);
        assertThat(errors.messages).as("logged errors").isEmpty();
      } catch (AssertionError | RuntimeException e) {
        List<String> trace = cluster.trace;
        String last = String.join(
            "\n", trace.subList(Math.max(0, trace.size() - SHOWN_EVENTS), trace.size()));
        throw new AssertionError("-Dseed=" + seed + ": " + e + "\nafter\n" + last, e);
      }
      EVENTS.put(seed, cluster.events);
    }
  }

  private static void play(MoveCluster cluster) {
    MoveDriver driver = new MoveDriver(cluster);
    for (int step = 0; step < STEPS; step++) {
      driver.step();
      SimStore store = cluster.any(cluster.stores());
      if (step > STEPS / 2
          && store.disk.featureLevel() < FeatureLevels.NEWEST
          && cluster.fault(0.05)) {
        cluster.record(MoveEvent.UPGRADE, "store=" + store.self());
        store.disk.raiseFeatureLevel(FeatureLevels.NEWEST);
      }
    }
    driver.settle();
    for (SimStore store : cluster.stores()) {
      TestStore.count(store.disk.store());
      for (SimReplica replica : store.replicas()) {
        assertThat(replica.data().orElseThrow().counters())
            .as("counters of %s", replica)
            .isPresent();
        replica.check();
      }
      store.checkRanges();
      store.drain();
    }
  }

  @AfterAll
  static void theFixedSeedsReachEveryEvent() {
    if (LongStream.rangeClosed(1, SEEDS).allMatch(EVENTS::containsKey)) {
      assertThat(EVENTS.values().stream().flatMap(Set::stream).distinct())
          .contains(MoveEvent.values());
    }
  }

  /** Collects what fails in the tasks of a lifecycle on this thread, which only logs it. */
  private static final class LoggedErrors extends AppenderBase<ILoggingEvent>
      implements AutoCloseable {
    private final Logger logger =
        (Logger) LoggerFactory.getLogger(ReplicaLifecycle.class.getPackageName());
    private final Thread thread = Thread.currentThread();
    private final List<String> messages = new ArrayList<>();

    LoggedErrors() {
      start();
      logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
      if (Thread.currentThread().equals(thread) && event.getLevel().equals(Level.ERROR)) {
        messages.add(event.getFormattedMessage());
      }
    }

    @Override
    public void close() {
      logger.detachAppender(this);
    }
  }
}

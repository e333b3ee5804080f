package io.quorate.region.replica;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Termination;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.command.Outcome;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SplitGroupSeeder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the new regions of splits. Uses a thread of its own, because starting a log blocks on disk
 * I/O. Thread-safe.
 */
public final class SplitRegionStarter implements SplitListener, SplitGroupSeeder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SplitRegionStarter.class);
  private static final int CLOSE_SECONDS = 10;
  private static final int IDLE_SECONDS = 10;

  /** Starts a region. May block. */
  public interface Starter {
    void start(RegionStore child, boolean campaign);
  }

  private final StoreId self;
  private final RaftHost raft;
  private final SplitElectionMetrics leaders;
  private final Starter starter;
  private final ThreadPoolExecutor thread;

  public SplitRegionStarter(
      StoreId self, RaftHost raft, SplitElectionMetrics leaders, Starter starter) {
    this.self = self;
    this.raft = raft;
    this.leaders = leaders;
    this.starter = starter;
    // Each new region is in this queue once, so the number of regions limits its size.
    this.thread = new ThreadPoolExecutor(
        1,
        1,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        DaemonThreads.named("split-region-start-" + self));
    thread.allowCoreThreadTimeOut(true);
  }

  @Override
  public SplitGroupSeeder seeds() {
    return this;
  }

  @Override
  public void born(Outcome.Split split, List<RegionStore> children, boolean campaign) {
    for (RegionStore child : children) {
      if (campaign) {
        leaders.awaited(child.descriptor().id());
      }
      try {
        thread.execute(() -> start(child, campaign));
      } catch (RejectedExecutionException e) {
        // The store is stopping. The next start finds the region on disk.
        LOG.debug(
            "region not started, store is stopping: region={}",
            child.descriptor().id());
      }
    }
  }

  private void start(RegionStore child, boolean campaign) {
    RegionId id = child.descriptor().id();
    try {
      starter.start(child, campaign);
    } catch (IllegalStateException | IllegalArgumentException e) {
      leaders.givenUp(id);
      LOG.error("region created by split failed to start: region={}", id, e);
    }
  }

  @Override
  public StoreId self() {
    return self;
  }

  @Override
  public boolean isHere(GroupId group) {
    return raft.hasState(group) || raft.runs(group);
  }

  @Override
  public void seed(WriteBatch batch, GroupSeed seed) {
    raft.seed(batch, seed);
  }

  @Override
  public void close() {
    if (!Termination.drain(thread, Duration.ofSeconds(CLOSE_SECONDS))) {
      LOG.warn("start of a split region is still running: elapsed_s={}", CLOSE_SECONDS);
    }
  }
}

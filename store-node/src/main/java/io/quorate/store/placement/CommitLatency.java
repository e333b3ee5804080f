package io.quorate.store.placement;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.proto.StoreStats;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reports how long this store's leaders take to commit and apply a proposal. Thread-safe. */
public record CommitLatency(MeterRegistry metrics) implements Consumer<StoreStats.Builder> {
  private static final String PROPOSE = "quorate.raft.propose";

  /**
   * Adds number and duration of all proposals so far; PD computes the mean of any time from them.
   */
  @Override
  public void accept(StoreStats.Builder stats) {
    Timer timer = metrics.find(PROPOSE).timer();
    if (timer != null) {
      stats.setProposals(timer.count()).setProposalMicros((long)
          timer.totalTime(TimeUnit.MICROSECONDS));
    }
  }
}

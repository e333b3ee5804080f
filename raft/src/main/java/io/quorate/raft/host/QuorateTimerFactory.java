package io.quorate.raft.host;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import io.quorate.api.Internal;
import io.quorate.raft.host.timer.GroupTimers;

/**
 * Makes each node use its host's timers. jraft would create four timer wheels with ticks of one
 * millisecond for each node. jraft finds this class with its service loader, once per process.
 * Stateless.
 *
 * @hidden
 */
@Internal
@SPI(name = "quorate", priority = 100)
public final class QuorateTimerFactory implements RaftTimerFactory {
  @Override
  public Timer getElectionTimer(boolean shared, String name) {
    return GroupTimers.starting().newElectionTimer();
  }

  @Override
  public Timer getVoteTimer(boolean shared, String name) {
    return createTimer(name);
  }

  @Override
  public Timer getStepDownTimer(boolean shared, String name) {
    return GroupTimers.starting().newQuorumTimer();
  }

  @Override
  public Timer getSnapshotTimer(boolean shared, String name) {
    return createTimer(name);
  }

  @Override
  public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
    return createScheduler(workers, name);
  }

  @Override
  public Timer createTimer(String name) {
    return GroupTimers.starting().newTimer();
  }

  @Override
  public Scheduler createScheduler(int workers, String name) {
    return GroupTimers.starting().newScheduler();
  }
}

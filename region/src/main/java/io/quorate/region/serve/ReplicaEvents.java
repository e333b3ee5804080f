package io.quorate.region.serve;

import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.split.SplitProposer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the events of a replica's state machine to its request paths, on the region's mailbox, and
 * to the store. Thread-safe, except for {@link #loseLeadership}, which runs on the mailbox.
 */
final class ReplicaEvents {
  // Log filters know these lines by the name of the host.
  private static final Logger LOG = LoggerFactory.getLogger(RegionHost.class);

  private final RegionHost host;
  private final RegionStateMachine machine;
  private final RegionContext context;
  private final RequestPaths paths;
  private final SplitProposer splits;
  private final RegionListener listener;

  ReplicaEvents(
      RegionHost host,
      RegionStateMachine machine,
      RegionContext context,
      RequestPaths paths,
      SplitProposer splits,
      RegionListener listener) {
    this.host = host;
    this.machine = machine;
    this.context = context;
    this.paths = paths;
    this.splits = splits;
    this.listener = listener;
  }

  void onDescriptorChanged() {
    listener.onChanged(host);
  }

  /** Called on the apply thread before the split takes effect. */
  void beforeSplit(Outcome.Split incoming) {
    context.errors().splitChildren(incoming.children());
  }

  /** Called on the apply thread after a split took effect. */
  void onSplit() {
    LOG.info(
        "region was split: region={} epoch={} range={}",
        machine.descriptor().id(),
        machine.descriptor().epoch(),
        machine.descriptor().range());
    machine.watchers().reshaped(context.errors().epochMismatch());
    host.post(() -> {
      paths.onRangeChanged();
      if (context.term() != 0) {
        splits.nudge(context.term());
      }
    });
    listener.onChanged(host);
  }

  /**
   * Called on the apply thread after a merge step changed the range, or froze or thawed the region.
   */
  void onMergeStep(MergeStep step, Outcome.Merge done) {
    LOG.info(
        "merge step applied: region={} epoch={} step={}",
        done.region().id(),
        done.region().epoch(),
        step);
    context.errors().onMerged(done.region().range());
    host.post(paths::onRangeChanged);
    listener.onChanged(host);
  }

  /** Called on the apply thread. */
  void onLeases(List<LeaseChange.Home> changes) {
    host.post(() -> paths.onLeasesChanged(changes));
  }

  /** Called on the apply thread. */
  void onExpiries(List<LeaseChange.Expiry> changes) {
    host.post(() -> paths.expirer().onChanged(changes));
  }

  void onLeading(long newTerm) {
    host.post(() -> {
      if (newTerm > context.term()) {
        context.setTerm(newTerm);
        LOG.info("became leader: region={} term={}", machine.descriptor().id(), newTerm);
        paths.onLeading(newTerm);
      }
    });
    listener.onChanged(host);
  }

  void onLeadershipLost(long lostTerm) {
    host.post(() -> {
      if (lostTerm >= context.term()) {
        loseLeadership();
      }
    });
    listener.onChanged(host);
  }

  void loseLeadership() {
    if (context.term() != 0) {
      LOG.info("lost leadership: region={} term={}", machine.descriptor().id(), context.term());
      context.setTerm(0);
      paths.onLeadershipLost();
    }
    paths.watches().onLeadershipLost(context.failure().isPresent());
  }

  void onFailed(String reason, @Nullable Throwable cause) {
    LOG.error(
        "replica stopped after a failure: region={} epoch={} cause={}",
        machine.descriptor().id(),
        machine.descriptor().epoch(),
        reason,
        cause);
    host.post(this::loseLeadership);
    machine.broken();
    listener.onFailed(host, reason);
  }
}

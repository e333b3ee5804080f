package io.quorate.raft.host;

import io.quorate.memory.MemoryPool;
import io.quorate.raft.LogException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The proposals of one replica that have no answer yet: limited in number and, together with other
 * groups' entries, in bytes. Each is answered once, also when the replica stops with jraft still
 * owing it. Owned by its {@link Group}; any thread.
 */
final class Proposals {
  private final int limit;
  private final MemoryPool entries;
  private final RaftMetrics metrics;
  private final AtomicInteger inHost;
  private final AtomicInteger count = new AtomicInteger();
  private final Set<Proposal<?>> open = ConcurrentHashMap.newKeySet();
  private volatile boolean ended;

  /**
   * @param entries counts the log entries in memory of all groups
   * @param inHost counts the pending proposals of all groups
   */
  Proposals(int limit, MemoryPool entries, AtomicInteger inHost, RaftMetrics metrics) {
    this.inHost = inHost;
    this.limit = limit;
    this.entries = entries;
    this.metrics = metrics;
  }

  int pendingInHost() {
    return inHost.get();
  }

  boolean isEmpty() {
    return count.get() == 0;
  }

  /** A place for one more, or nothing at a limit. */
  <R> Optional<Proposal<R>> begin(int bytes) {
    if (count.incrementAndGet() > limit || !entries.tryReserve(bytes)) {
      count.decrementAndGet();
      return Optional.empty();
    }
    Proposal<R> proposal = new Proposal<>(this, bytes, metrics);
    inHost.incrementAndGet();
    open.add(proposal);
    return Optional.of(proposal);
  }

  /** Removes a proposal. Returns true only at the first call, which must complete the proposal. */
  boolean close(Proposal<?> proposal) {
    boolean first = open.remove(proposal);
    if (first) {
      count.decrementAndGet();
      inHost.decrementAndGet();
      entries.release(proposal.bytes());
    }
    return first;
  }

  /**
   * Must be called after a proposal was passed to the node. If the node had just stopped, it would
   * never respond.
   */
  void handed(Proposal<?> proposal, String reason) {
    if (ended) {
      abandon(proposal, reason);
    }
  }

  /**
   * Fails all pending proposals after the node has stopped. If a task reached one of its stages
   * during the shutdown, jraft never completes it.
   */
  void end(String reason) {
    ended = true;
    open.forEach(proposal -> abandon(proposal, reason));
  }

  private static void abandon(Proposal<?> proposal, String reason) {
    proposal.fail(new LogException(LogException.Kind.INDETERMINATE, reason));
  }
}

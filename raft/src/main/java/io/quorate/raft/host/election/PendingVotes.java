package io.quorate.raft.host.election;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.RaftMessage;
import io.quorate.raft.transport.Inbound.Responder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps vote requests that arrived before their replica exists. After a split, one store creates
 * its replica of the new group first and requests votes. The other stores create theirs a moment
 * later. If they rejected the request, the candidate would have to wait for an election timeout.
 * Thread-safe.
 */
public final class PendingVotes {
  /** Receives a request when its replica exists. */
  public interface Receiver {
    void request(long fromStore, RaftMessage message, Responder responder);
  }

  private record Early(long fromStore, RaftMessage message, Responder responder, long since) {}

  private final int most;
  private final long timeoutNanos;

  @GuardedBy("this")
  private final ArrayDeque<Early> kept = new ArrayDeque<>();

  /**
   * @param most maximum number of requests, over all groups; further ones are rejected immediately
   */
  public PendingVotes(int most, long timeoutNanos) {
    this.most = most;
    this.timeoutNanos = timeoutNanos;
  }

  /** Keeps a request. Returns false if the limit is reached. */
  public synchronized boolean keep(
      long fromStore, RaftMessage message, Responder responder, long now) {
    if (kept.size() >= most) {
      return false;
    }
    kept.addLast(new Early(fromStore, message, responder, now));
    return true;
  }

  /** Passes on the requests for a group whose replica has started. */
  public void arrived(long group, Receiver to) {
    for (Early early : take(group)) {
      to.request(early.fromStore(), early.message(), early.responder());
    }
  }

  private synchronized List<Early> take(long group) {
    List<Early> taken = new ArrayList<>();
    Iterator<Early> each = kept.iterator();
    while (each.hasNext()) {
      Early early = each.next();
      if (early.message().getGroupId() == group) {
        taken.add(early);
        each.remove();
      }
    }
    return taken;
  }

  /** Rejects requests that have waited too long, and passes them to the listener. */
  public void expire(long now, Consumer<RaftMessage> onExpired) {
    List<Early> late = new ArrayList<>();
    synchronized (this) {
      while (!kept.isEmpty() && now - kept.getFirst().since() > timeoutNanos) {
        late.add(kept.removeFirst());
      }
    }
    for (Early early : late) {
      early
          .responder()
          .refuse(
              early.message().getCallId(),
              "group=" + early.message().getGroupId() + " is not on this store");
      onExpired.accept(early.message());
    }
  }
}

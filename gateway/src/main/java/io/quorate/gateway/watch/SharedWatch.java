package io.quorate.gateway.watch;

import io.quorate.client.watch.NonBlockingListener;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One watch of the SDK with the subscriptions that it serves. It reads as fast as its fastest
 * member. Guarded by the lock of its {@link SharedWatches}.
 */
final class SharedWatch implements NonBlockingListener {
  /** Recent events are kept for this many ticks. */
  private static final int RETENTION_TICKS = 20;

  /** After this many ticks without a request, the watch counts as stalled. */
  private static final int STALL_TICKS = 2;

  final KeyRange range;
  final EventFilter filter;

  private final SharedWatches owner;
  private final ArrayList<Subscription> members = new ArrayList<>(1);
  private final RecentUpdates recent;
  private final WatchSubscription upstream;

  /** All events up to this revision were received. */
  private long revision;

  /** The newest known revision at the start, or at the end of the last pause. */
  private long currentFrom;

  private long requestedProgress;

  /** Members that have received a fragment, and have not requested the next one. */
  private int collecting;

  /** Whether a member waits for the next update. */
  private boolean needed;

  private boolean requested = true;
  private boolean paused;
  private int pausedTicks;
  private @Nullable Throwable failure;

  /** Starts to watch after a revision. */
  SharedWatch(SharedWatches owner, KeyRange range, EventFilter filter, long after, long newest) {
    this.owner = owner;
    this.range = range;
    this.filter = filter;
    this.revision = after;
    this.currentFrom = newest;
    this.recent = new RecentUpdates(owner.eventMemory(), after);
    this.upstream =
        owner.backend().watch(range, filter.options().from(after + 1).withFragments(), this);
  }

  @Override
  public void onUpdate(WatchUpdate update) {
    owner.onUpdate(this, update);
  }

  @Override
  public void onEnd(Throwable cause) {
    owner.onEnd(this, cause);
  }

  @Override
  public Optional<PreemptiveAccount> routeMemory() {
    return owner.routeMemory();
  }

  @Override
  public Optional<Watch> predecessor() {
    return owner.replacedBy(this).map(narrower -> narrower.upstream.watch());
  }

  long revision() {
    return revision;
  }

  /**
   * Returns whether the watch has caught up, so that a member that is ahead of it loses no time.
   */
  boolean isCurrent() {
    return !paused && revision >= currentFrom;
  }

  boolean isStalled() {
    return pausedTicks >= STALL_TICKS;
  }

  boolean isInsideRevision() {
    return revision < recent.base();
  }

  /** Returns whether this watch has, or will receive, all further events of a subscription. */
  boolean covers(Subscription subscription) {
    return subscription.revision() >= recent.base() && filter.includes(subscription.filter);
  }

  @Nullable
  Throwable failure() {
    return failure;
  }

  List<Subscription> members() {
    return List.copyOf(members);
  }

  boolean hasMembers() {
    return !members.isEmpty();
  }

  void add(Subscription member) {
    member.source = this;
    member.index = members.size();
    members.add(member);
  }

  void remove(Subscription member) {
    Subscription last = members.remove(members.size() - 1);
    if (last != member) {
      last.index = member.index;
      members.set(last.index, last);
    }
    if (Integer.bitCount(members.size()) == 1) {
      // No account covers the capacity that former members leave.
      members.trimToSize();
    }
    member.source = null;
    if (member.isInsideRevision() && !member.isWaiting()) {
      collecting--;
      requestIfNeeded();
    }
  }

  /** Lets a member that has collected a fragment wait for the next one. */
  void continueRevision() {
    collecting--;
    needed = true;
    requestIfNeeded();
  }

  /** Answers a waiting member from the recent events, or lets it wait for the next update. */
  void serve(Subscription member, List<Runnable> calls) {
    while (member.isWaiting() && (member.revision() < revision || member.isProgressDue())) {
      member.offer(recent.after(member.revision(), revision), calls);
    }
    if (member.isWaiting()) {
      needed = true;
      requestIfNeeded();
      requestProgress(member.wantedProgress());
    }
  }

  private void requestIfNeeded() {
    if (needed && !requested && collecting == 0) {
      requested = true;
      if (paused) {
        paused = false;
        pausedTicks = 0;
        currentFrom = owner.newestRevision();
      }
      upstream.request().accept(1);
    }
  }

  void requestProgress(long upTo) {
    if (upTo > Math.max(revision, requestedProgress)) {
      requestedProgress = upTo;
      upstream.watch().requestProgress(upTo);
    }
  }

  /** Requests the progress after which this watch is current and has reached a revision. */
  void catchUp(long upTo) {
    requestProgress(Math.max(upTo, currentFrom));
  }

  /**
   * Passes an update to the waiting members, and keeps its events for the others.
   *
   * @param alone whether the range has no other shared watch, whose members might join
   */
  void publish(WatchUpdate update, boolean alone, long tick, List<Runnable> calls) {
    requested = false;
    needed = false;
    revision = Math.max(revision, update.revision());
    if (!update.isProgress()) {
      if (update.isFragment() || (alone && members.size() == 1 && members.get(0).isWaiting())) {
        recent.skip(update.events());
      } else {
        recent.add(update.events(), tick);
      }
    }
    for (Subscription member : members) {
      if (member.isWaiting()) {
        member.offer(update, calls);
        needed |= member.isWaiting();
        collecting += member.isInsideRevision() && !member.isWaiting() ? 1 : 0;
      }
    }
    requestIfNeeded();
  }

  /** Called when the members have had their chance to request the next update. */
  void onPublished() {
    paused = !requested;
  }

  /** @param idle receives the members whose periodic progress is due */
  void tick(long tick, long progressTicks, List<Subscription> idle) {
    for (Subscription member : members) {
      if (member.tick(progressTicks)) {
        idle.add(member);
      }
    }
    recent.dropBefore(tick - RETENTION_TICKS);
    pausedTicks += paused && !isStalled() ? 1 : 0;
  }

  /** @param cause for the remaining members; null if there are none */
  void close(@Nullable Throwable cause) {
    failure = cause;
    recent.dropBefore(Long.MAX_VALUE);
    upstream.watch().close();
  }
}

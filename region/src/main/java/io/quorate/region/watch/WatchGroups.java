package io.quorate.region.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.memory.ShrinkingMap;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.WatchResponse;
import io.quorate.region.watch.IdlePeriod.SharedRevision;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the resolved revisions of the watches that a client merges, so that an event costs one
 * request and one response per store instead of one per region. Watches that have joined the
 * {@link IdlePeriod} of their region are not visited. Belongs to one stream, whose number of
 * watches bounds its size.
 *
 * <p>Thread-safe. {@link #filter}, {@link #join} and {@link #poll} must be called by the thread
 * that sends, in the order of the stream. The monitor is never held during a call of a period.
 */
final class WatchGroups {
  private static final class Group {
    final long id;
    int size;
    /** Created members that are in no idle period. */
    final Set<Member> active = new LinkedHashSet<>();
    /** Members that have not answered the current request yet. */
    final Set<Member> pending = new HashSet<>();

    int idle;

    @Nullable
    SharedRevision shared;

    boolean awaitsShared;

    Group(long id) {
      this.id = id;
    }
  }

  private static final class Member {
    final long watch;
    final Group group;
    long resolved;

    @Nullable
    Joined joined;

    Member(long watch, Group group) {
      this.watch = watch;
      this.group = group;
    }
  }

  /** A member's place in an idle period. */
  private record Joined(IdlePeriod period, LongConsumer onEnd) {
    void leave() {
      period.leave(onEnd);
    }
  }

  private final Runnable wake;

  @GuardedBy("this")
  private final Map<Long, Group> groups = new ShrinkingMap<>();

  @GuardedBy("this")
  private final Map<Long, Member> members = new ShrinkingMap<>();

  /** Groups whose request can be answered. */
  @GuardedBy("this")
  private final Set<Group> due = ShrinkingMap.newSet();

  /** @param wake has {@link #poll} called */
  WatchGroups(Runnable wake) {
    this.wake = wake;
  }

  /** Adds a watch before it is created. */
  synchronized void add(long watch, long group) {
    if (group != 0 && !members.containsKey(watch)) {
      Member member = new Member(watch, groups.computeIfAbsent(group, Group::new));
      member.group.size++;
      members.put(watch, member);
    }
  }

  synchronized boolean isMember(long watch) {
    return members.containsKey(watch);
  }

  /** Returns whether the watch is a member of a group, and in no idle period. */
  synchronized boolean isActive(long watch) {
    Member member = members.get(watch);
    return member != null && member.group.active.contains(member);
  }

  /** Starts a request. Returns the watches whose resolved revisions must be determined for it. */
  List<Long> request(GroupProgress request) {
    Group group;
    List<Member> behind;
    SharedRevision shared;
    synchronized (this) {
      group = groups.get(request.getGroup());
      if (group == null) {
        return List.of();
      }
      behind = group.active.stream()
          .filter(member -> member.resolved < request.getRevision())
          .toList();
      group.pending.addAll(behind);
      shared = group.idle > 0 && !group.awaitsShared ? group.shared : null;
      group.awaitsShared |= shared != null;
    }
    if (shared == null) {
      wakeIfDue(group);
    } else {
      shared.advance(request.getRevision(), () -> onSharedAdvanced(group));
    }
    return behind.stream().map(member -> member.watch).toList();
  }

  private void onSharedAdvanced(Group group) {
    synchronized (this) {
      group.awaitsShared = false;
    }
    wakeIfDue(group);
  }

  private void wakeIfDue(Group group) {
    if (markIfDue(group)) {
      wake.run();
    }
  }

  private synchronized boolean markIfDue(Group group) {
    return group.size > 0 && group.pending.isEmpty() && !group.awaitsShared && due.add(group);
  }

  /** Returns what is sent instead of a watch's response; null if the group's response suffices. */
  @Nullable
  WatchResponse filter(WatchResponse response) {
    boolean ended = response.getEndCase() != WatchResponse.EndCase.END_NOT_SET;
    Joined left;
    synchronized (this) {
      Member member = members.get(response.getWatchId());
      if (member == null) {
        return response;
      }
      member.resolved = Math.max(member.resolved, response.getResolved());
      boolean responds =
          (ended || response.getResolved() != 0) && member.group.pending.remove(member);
      if (responds) {
        markIfDue(member.group);
      }
      if (!ended) {
        if (response.getCreated()) {
          member.group.active.add(member);
          return response.toBuilder().setGrouped(true).build();
        }
        return responds && response.getEventsCount() == 0 ? null : response;
      }
      left = remove(member);
    }
    if (left != null) {
      left.leave();
    }
    return response;
  }

  @GuardedBy("this")
  private @Nullable Joined remove(Member member) {
    Group group = member.group;
    Joined joined = member.joined;
    member.joined = null;
    members.remove(member.watch);
    group.active.remove(member);
    group.idle -= joined == null ? 0 : 1;
    if (--group.size == 0) {
      groups.remove(group.id);
      due.remove(group);
    }
    return joined;
  }

  /**
   * Lets the store's shared revision stand for a watch until the period ends.
   *
   * @param watch has sent all events that its region has applied
   * @param onEnd receives the last revision that was resolved in this way
   */
  void join(long watch, IdlePeriod period, LongConsumer onEnd) {
    SharedRevision shared = period.shared();
    Member member;
    Joined joined;
    synchronized (this) {
      member = members.get(watch);
      if (member == null || !member.group.active.remove(member)) {
        return;
      }
      joined = new Joined(period, onEnd.andThen(resolved -> activate(member, resolved)));
      member.joined = joined;
      member.group.idle++;
      member.group.shared = shared;
    }
    if (!period.join(joined.onEnd())) {
      activate(member, 0);
    } else if (!hasJoined(member)) {
      // The stream was closed meanwhile.
      joined.leave();
    }
  }

  private synchronized boolean hasJoined(Member member) {
    return member.joined != null;
  }

  private synchronized void activate(Member member, long resolved) {
    if (member.joined != null) {
      member.joined = null;
      member.resolved = Math.max(member.resolved, resolved);
      member.group.idle--;
      member.group.active.add(member);
    }
  }

  /** Returns the next response of a group; null if none is due. */
  @Nullable
  WatchResponse poll() {
    Group group;
    SharedRevision shared;
    synchronized (this) {
      if (due.isEmpty()) {
        return null;
      }
      group = due.iterator().next();
      due.remove(group);
      shared = group.shared;
    }
    // Read before the members: it does not hold for one whose period has ended before this call.
    long ofIdle = shared == null ? 0 : shared.resolved();
    return WatchResponse.newBuilder()
        .setGroupProgress(
            GroupProgress.newBuilder().setGroup(group.id).setRevision(lowest(group, ofIdle)))
        .build();
  }

  private synchronized long lowest(Group group, long ofIdle) {
    long lowest = group.idle > 0 ? ofIdle : Long.MAX_VALUE;
    for (Member member : group.active) {
      lowest = Math.min(lowest, member.resolved);
    }
    return lowest == Long.MAX_VALUE ? 0 : lowest;
  }

  /** Removes all watches after the stream was closed. */
  void close() {
    Set<Joined> left = new HashSet<>();
    synchronized (this) {
      for (Member member : List.copyOf(members.values())) {
        Joined joined = remove(member);
        if (joined != null) {
          left.add(joined);
        }
      }
    }
    left.forEach(Joined::leave);
  }
}

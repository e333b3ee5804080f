package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Combines the resolved revisions of the watches that a client merges, so that an event costs one
 * request and one response per store instead of one per region. Belongs to one stream, whose number
 * of watches bounds its size. Thread-safe.
 */
final class WatchGroups {
  private static final class Group {
    final long id;
    final Map<Long, Member> members = new HashMap<>();
    /** Members that have not answered the current request yet. */
    final Set<Long> pending = new HashSet<>();

    Group(long id) {
      this.id = id;
    }
  }

  private static final class Member {
    final Group group;
    boolean created;
    long resolved;

    Member(Group group) {
      this.group = group;
    }
  }

  @GuardedBy("this")
  private final Map<Long, Group> groups = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Member> members = new HashMap<>();

  /** Adds a watch before it is created. */
  synchronized void add(long watch, long group) {
    if (group != 0 && !members.containsKey(watch)) {
      Member member = new Member(groups.computeIfAbsent(group, Group::new));
      member.group.members.put(watch, member);
      members.put(watch, member);
    }
  }

  /** Starts a request. Returns the watches whose resolved revisions must be determined for it. */
  synchronized List<Long> request(GroupProgress request) {
    Group group = groups.get(request.getGroup());
    if (group == null) {
      return List.of();
    }
    List<Long> created = group.members.entrySet().stream()
        .filter(member -> member.getValue().created)
        .map(Map.Entry::getKey)
        .toList();
    List<Long> behind = created.stream()
        .filter(watch ->
            Objects.requireNonNull(group.members.get(watch)).resolved < request.getRevision())
        .toList();
    // Only a watch can send the response, so one is asked in any case.
    List<Long> requested = behind.isEmpty() ? created.stream().limit(1).toList() : behind;
    group.pending.addAll(requested);
    return requested;
  }

  /**
   * Returns what is sent instead of a watch's response. Must be called in the order of the stream.
   */
  synchronized List<WatchResponse> filter(WatchResponse response) {
    long watch = response.getWatchId();
    Member member = members.get(watch);
    if (member == null) {
      return List.of(response);
    }
    Group group = member.group;
    boolean ended = response.getEndCase() != WatchResponse.EndCase.END_NOT_SET;
    member.created |= response.getCreated();
    member.resolved = Math.max(member.resolved, response.getResolved());
    boolean responds = (ended || response.getResolved() != 0) && group.pending.remove(watch);
    List<WatchResponse> sent = new ArrayList<>(2);
    if (ended) {
      remove(watch, group);
      sent.add(response);
    } else if (response.getCreated()) {
      sent.add(response.toBuilder().setGrouped(true).build());
    } else if (!responds || response.getEventsCount() > 0) {
      sent.add(response);
    }
    if (responds && group.pending.isEmpty()) {
      sent.add(progress(group));
    }
    return sent;
  }

  @GuardedBy("this")
  private void remove(long watch, Group group) {
    members.remove(watch);
    group.members.remove(watch);
    if (group.members.isEmpty()) {
      groups.remove(group.id);
    }
  }

  private static WatchResponse progress(Group group) {
    long lowest = group.members.values().stream()
        .filter(member -> member.created)
        .mapToLong(member -> member.resolved)
        .min()
        .orElse(0);
    return WatchResponse.newBuilder()
        .setGroupProgress(GroupProgress.newBuilder().setGroup(group.id).setRevision(lowest))
        .build();
  }
}

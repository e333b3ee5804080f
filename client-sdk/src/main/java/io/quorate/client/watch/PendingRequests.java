package io.quorate.client.watch;

import io.quorate.memory.ShrinkingMap;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.WatchCreate;
import io.quorate.proto.WatchRequest;
import java.util.Map;
import java.util.Set;

/**
 * The requests that a {@link WatchStream} has not sent yet. A split can restart all region watches
 * at once, so only a few creations are in progress at a time, in messages that a store accepts. Not
 * thread-safe.
 */
final class PendingRequests {
  static final int CREATES_BYTES = 64 << 10;

  /** With more, a store would confirm them after their timeout, and receive them all again. */
  static final int UNCONFIRMED_MAX = 512;

  private final Set<Long> unconfirmed = ShrinkingMap.newSet();
  private final Map<Long, WatchCreate> creates = new ShrinkingMap<>();

  /** These concern only watches whose creation was sent, so they may pass the other creations. */
  private WatchRequest.Builder others = WatchRequest.newBuilder();

  void create(WatchCreate create) {
    creates.put(create.getWatchId(), create);
  }

  void cancel(long id) {
    if (creates.remove(id) == null) {
      unconfirmed.remove(id);
      others.addCancels(id);
    }
  }

  void progress(long id) {
    others.addProgress(id);
  }

  void progress(GroupProgress group) {
    others.addGroupProgress(group);
  }

  void onResponse(long id) {
    if (!unconfirmed.isEmpty()) {
      unconfirmed.remove(id);
    }
  }

  boolean isQueued(long id) {
    return creates.containsKey(id);
  }

  private boolean canCreate() {
    return !creates.isEmpty() && unconfirmed.size() < UNCONFIRMED_MAX;
  }

  /** Returns whether nothing can be sent now. */
  boolean isEmpty() {
    return !canCreate()
        && others.getCancelsCount() + others.getProgressCount() + others.getGroupProgressCount()
            == 0;
  }

  /** Removes and returns the next message. */
  WatchRequest.Builder take() {
    WatchRequest.Builder message = others;
    others = WatchRequest.newBuilder();
    int bytes = 0;
    while (bytes < CREATES_BYTES && canCreate()) {
      WatchCreate first = creates.values().iterator().next();
      creates.remove(first.getWatchId());
      unconfirmed.add(first.getWatchId());
      message.addCreates(first);
      bytes += first.getSerializedSize();
    }
    return message;
  }

  void clear() {
    creates.clear();
    unconfirmed.clear();
    others.clear();
  }
}

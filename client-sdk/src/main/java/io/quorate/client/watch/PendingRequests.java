package io.quorate.client.watch;

import io.quorate.memory.ShrinkingMap;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.WatchCreate;
import io.quorate.proto.WatchRequest;
import java.util.Map;

/**
 * The requests that a {@link WatchStream} has not sent yet. A split can restart all region watches
 * at once, so their creations are divided into messages that a store accepts. Not thread-safe.
 */
final class PendingRequests {
  static final int CREATES_BYTES = 64 << 10;

  private final Map<Long, WatchCreate> creates = new ShrinkingMap<>();

  /** These concern only watches whose creation was sent, so they may pass the other creations. */
  private WatchRequest.Builder others = WatchRequest.newBuilder();

  void create(WatchCreate create) {
    creates.put(create.getWatchId(), create);
  }

  void cancel(long id) {
    if (creates.remove(id) == null) {
      others.addCancels(id);
    }
  }

  void progress(long id) {
    others.addProgress(id);
  }

  void progress(GroupProgress group) {
    others.addGroupProgress(group);
  }

  boolean isEmpty() {
    return creates.isEmpty()
        && others.getCancelsCount() + others.getProgressCount() + others.getGroupProgressCount()
            == 0;
  }

  /** Removes and returns the next message. */
  WatchRequest.Builder take() {
    WatchRequest.Builder message = others;
    others = WatchRequest.newBuilder();
    int bytes = 0;
    while (bytes < CREATES_BYTES && !creates.isEmpty()) {
      WatchCreate first = creates.values().iterator().next();
      creates.remove(first.getWatchId());
      message.addCreates(first);
      bytes += first.getSerializedSize();
    }
    return message;
  }

  void clear() {
    creates.clear();
    others.clear();
  }
}

package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeResult;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the first unclaimed items of a queue, from pages and watch events. It omits no
 * unclaimed item before the first unread key. It may contain others, whose claim then fails. Pure.
 * Not thread-safe.
 */
final class FreeItems {
  private final QueueKeys queue;
  private final int capacity;
  private final TreeSet<Bytes> keys = new TreeSet<>();

  /** Items from this key on need a page; null if events show all further items. */
  private @Nullable Bytes unread;

  private boolean reading;

  FreeItems(QueueKeys queue, int capacity) {
    this.queue = queue;
    this.unread = queue.range().start();
    this.capacity = capacity;
  }

  /** Returns whether {@link #take} may be called. A pending page can have earlier items. */
  boolean hasNext() {
    return !reading && !keys.isEmpty();
  }

  /** Returns the first keys, and removes the first one. */
  List<Bytes> take(int most) {
    List<Bytes> first = keys.stream().limit(most).toList();
    keys.pollFirst();
    return first;
  }

  boolean needsPage() {
    return !reading && keys.isEmpty() && unread != null;
  }

  /** Returns the start of the next page. All events count from now on: the page may be older. */
  Bytes beginPage() {
    Bytes from = Objects.requireNonNull(unread);
    unread = null;
    reading = true;
    return from;
  }

  void addPage(RangeResult page) {
    reading = false;
    if (page.more()) {
      forgetFrom(page.kvs().get(page.kvs().size() - 1).key().next());
    }
    Set<Bytes> found = page.kvs().stream().map(KeyValue::key).collect(Collectors.toSet());
    for (KeyValue kv : page.kvs()) {
      if (queue.isItem(kv) && !found.contains(ItemClaim.keyOf(kv.key()))) {
        add(kv.key());
      }
    }
  }

  void apply(List<WatchEvent> events) {
    Set<Bytes> deleted = new HashSet<>();
    for (WatchEvent event : events) {
      boolean put = event.type() == WatchEvent.Type.PUT;
      if (queue.isClaim(event.key())) {
        Bytes item = ItemClaim.itemOf(event.key());
        if (put) {
          keys.remove(item);
        } else if (!deleted.contains(item)) {
          add(item);
        }
      } else if (put && queue.isItem(event.kv())) {
        deleted.remove(event.key());
        add(event.key());
      } else {
        deleted.add(event.key());
        keys.remove(event.key());
      }
    }
  }

  /** Adds an item that may be unclaimed. */
  void add(Bytes key) {
    if (isRead(key) && keys.add(key) && keys.size() > capacity) {
      forgetFrom(keys.last());
    }
  }

  private boolean isRead(Bytes key) {
    return unread == null || key.compareTo(unread) < 0;
  }

  private void forgetFrom(Bytes key) {
    if (isRead(key)) {
      unread = key;
      keys.tailSet(key).clear();
    }
  }
}

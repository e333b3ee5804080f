package io.quorate.concurrent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets the users of each key run one at a time, in the order of their arrival. The caller limits
 * their number and their wait. Thread-safe, never blocks.
 */
public final class KeyedQueues<K> {
  @GuardedBy("this")
  private final Map<K, KeyQueue> queues = new HashMap<>();

  private final class KeyQueue {
    final Set<Ticket> tickets = new LinkedHashSet<>();

    /** Whether a thread starts tickets. So tickets that end immediately cause no recursion. */
    boolean starting;
  }

  /** A place in the queue of a key. */
  public final class Ticket {
    private final K key;
    private final KeyQueue queue;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private Ticket(K key, KeyQueue queue) {
      this.key = key;
      this.queue = queue;
    }

    /** Returns a future that completes when all earlier tickets of the key have ended. */
    public CompletableFuture<Void> started() {
      return started.copy();
    }

    /** Leaves the queue, before or after the start. Idempotent. */
    public void end() {
      synchronized (KeyedQueues.this) {
        queue.tickets.remove(this);
        if (queue.tickets.isEmpty()) {
          queues.remove(key, queue);
        }
        if (queue.starting) {
          return;
        }
        queue.starting = true;
      }
      for (Ticket next = nextToStart(queue); next != null; next = nextToStart(queue)) {
        next.started.complete(null);
      }
    }
  }

  /** Takes the last place in the queue of a key. The caller must end the ticket. */
  public synchronized Ticket enter(K key) {
    KeyQueue queue = queues.computeIfAbsent(key, absent -> new KeyQueue());
    Ticket ticket = new Ticket(key, queue);
    if (queue.tickets.isEmpty()) {
      ticket.started.complete(null);
    }
    queue.tickets.add(ticket);
    return ticket;
  }

  private synchronized @Nullable Ticket nextToStart(KeyQueue queue) {
    Ticket first = queue.tickets.isEmpty() ? null : queue.tickets.iterator().next();
    queue.starting = first != null && !first.started.isDone();
    return queue.starting ? first : null;
  }
}

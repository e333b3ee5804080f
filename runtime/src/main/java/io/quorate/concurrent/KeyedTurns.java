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
public final class KeyedTurns<K> {
  @GuardedBy("this")
  private final Map<K, KeyQueue> queues = new HashMap<>();

  private final class KeyQueue {
    final Set<Turn> turns = new LinkedHashSet<>();

    /** Whether a thread starts turns. So turns that end immediately cause no recursion. */
    boolean starting;
  }

  /** A place in the queue of a key. */
  public final class Turn {
    private final K key;
    private final KeyQueue queue;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    private Turn(K key, KeyQueue queue) {
      this.key = key;
      this.queue = queue;
    }

    /** Returns a future that completes when all earlier turns of the key have ended. */
    public CompletableFuture<Void> started() {
      return started.copy();
    }

    /** Ends the turn, or the wait for it. Idempotent. */
    public void end() {
      synchronized (KeyedTurns.this) {
        queue.turns.remove(this);
        if (queue.turns.isEmpty()) {
          queues.remove(key, queue);
        }
        if (queue.starting) {
          return;
        }
        queue.starting = true;
      }
      for (Turn next = nextToStart(queue); next != null; next = nextToStart(queue)) {
        next.started.complete(null);
      }
    }
  }

  /** Takes the last place in the queue of a key. The caller must end the turn. */
  public synchronized Turn enter(K key) {
    KeyQueue queue = queues.computeIfAbsent(key, absent -> new KeyQueue());
    Turn turn = new Turn(key, queue);
    if (queue.turns.isEmpty()) {
      turn.started.complete(null);
    }
    queue.turns.add(turn);
    return turn;
  }

  private synchronized @Nullable Turn nextToStart(KeyQueue queue) {
    Turn first = queue.turns.isEmpty() ? null : queue.turns.iterator().next();
    queue.starting = first != null && !first.started.isDone();
    return queue.starting ? first : null;
  }
}

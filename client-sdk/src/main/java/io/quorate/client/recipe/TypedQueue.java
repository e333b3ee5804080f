package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.lease.Session;
import io.quorate.client.typed.Codec;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link WorkQueue} of objects. Thread-safe. */
public final class TypedQueue<V> {
  private final WorkQueue queue;
  private final Codec<V> codec;

  public TypedQueue(KvClient client, Bytes name, Codec<V> codec) {
    this.queue = new WorkQueue(client, name);
    this.codec = codec;
  }

  /** Appends an item, and returns its key. */
  public CompletableFuture<Bytes> put(V value) {
    return queue.put(codec.encode(value));
  }

  /** Waits for an item, see {@link WorkQueue#take(Session)}. */
  public CompletableFuture<Item<V>> take(Session session) {
    return queue.taking(
        session, claimed -> new Item<>(claimed, codec), item -> item.claimed.giveBack());
  }

  /** Blocks until an item is claimed, see {@link WorkQueue#take(Session, Duration)}. */
  public Optional<Item<V>> take(Session session, Duration timeout) throws InterruptedException {
    return queue.take(session, timeout).map(claimed -> new Item<>(claimed, codec));
  }

  /** Returns the number of items, including claimed ones. */
  public CompletableFuture<Long> size() {
    return queue.size();
  }

  /** A claimed item, see {@link WorkQueue.Item}. Thread-safe. */
  public static final class Item<V> implements AutoCloseable {
    private final WorkQueue.Item claimed;
    private final Codec<V> codec;

    private Item(WorkQueue.Item claimed, Codec<V> codec) {
      this.claimed = claimed;
      this.codec = codec;
    }

    /**
     * Decodes the value.
     *
     * @throws IllegalArgumentException if the codec cannot; the item is still claimed, so that
     *     {@link #done} can remove it
     */
    public V value() {
      return codec.decode(claimed.value());
    }

    /** Returns the item with its key, its stored value and its claim. */
    public WorkQueue.Item stored() {
      return claimed;
    }

    /** Deletes the item after the work is done. */
    public CompletableFuture<Void> done() {
      return claimed.done();
    }

    /** Releases the claim. Unless {@link #done} was called, others can claim the item. */
    @Override
    public void close() {
      claimed.close();
    }
  }
}

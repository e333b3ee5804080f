package io.quorate.region.watch;

import io.quorate.memory.MemoryPool;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.WatchResponse;

/** Sends the messages of a connection. Not thread-safe. Never blocks. */
public interface WatchSink {
  /**
   * Returns whether the stream can take another message. When this becomes true again,
   * {@link WatchConnection#wake} is called.
   */
  boolean ready();

  /** Accepts a message, and may buffer it until {@link #flush}. */
  void send(WatchResponse message);

  /** Sends all buffered messages. */
  void flush();

  /** Returns the namespace of the client. */
  default int namespace() {
    return NamespaceKeys.DEFAULT;
  }

  /** Returns the pool that the watches of this stream are charged to. */
  default MemoryPool watchMemory() {
    return MemoryPool.unlimited("watches");
  }

  /** Returns the pool for refusals and cancellations that wait until the stream is ready. */
  default MemoryPool responseMemory() {
    return MemoryPool.unlimited("responses");
  }

  /** Called on any thread if {@link #responseMemory} is used up. The stream must end. */
  default void onOverflow() {}
}

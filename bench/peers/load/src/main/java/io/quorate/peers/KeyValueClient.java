package io.quorate.peers;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Operations that the load generator needs from the client of a system. Thread-safe. */
public interface KeyValueClient extends AutoCloseable {
  /** Puts a key. The future completes when the write is durable on a majority, or exceptionally if it failed. */
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Reads a key linearizably. The future completes with the value, or with null if there is none. */
  CompletableFuture<byte[]> get(byte[] key);

  /** Puts a key. The future completes when a watch returns the event. Only for systems with watches. */
  default CompletableFuture<?> putAndAwaitEvent(byte[] key, byte[] value) {
    throw new UnsupportedOperationException("this peer's watches are not measured");
  }

  /** Returns the values of the first keys from {@code from} on. Only YCSB's workload E needs it. */
  default CompletableFuture<List<byte[]>> scan(byte[] from, int limit) {
    throw new UnsupportedOperationException("this system is not scanned");
  }

  @Override
  void close();
}

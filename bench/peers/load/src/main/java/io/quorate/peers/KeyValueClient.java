package io.quorate.peers;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Operations that the load generator needs from the client of a system. Thread-safe. */
public interface KeyValueClient extends AutoCloseable {
  /** Puts a key. The future completes when the write is durable on a majority, or exceptionally if it failed. */
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Reads a key linearizably. The future completes with the value, or with null if there is none. */
  CompletableFuture<byte[]> get(byte[] key);

  /** Returns the values of the first keys from {@code from} on. */
  default CompletableFuture<List<byte[]>> scan(byte[] from, int limit) {
    throw new UnsupportedOperationException("this system is not scanned");
  }

  /** Same as {@link #scan}. A client may ignore {@code end}, since the peers hold no other keys. */
  default CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit) {
    return scan(from, limit);
  }

  /** Reads a key, and puts its changed value unless another write came between. Completes with whether it did. */
  default CompletableFuture<Boolean> tryModify(byte[] key, Function<byte[], byte[]> change) {
    throw new UnsupportedOperationException("this client has no conditional put");
  }

  @Override
  void close();
}

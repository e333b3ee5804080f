package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Cluster that a mirror writes to. Blocks. Not thread-safe. */
public interface MirrorTarget extends AutoCloseable {
  /** Prefix of the keys that mirrors create. They are not copied. */
  Bytes OWN_KEYS = Bytes.utf8("quorate.mirror/");

  /**
   * New value of a key.
   *
   * @param ttlMillis time to live; 0 for none. In etcd the key remains until its deletion is
   *     mirrored
   */
  record Value(Bytes bytes, long ttlMillis) {
    /** Returns a value that does not expire. */
    static Optional<Value> of(Bytes bytes) {
      return Optional.of(new Value(bytes, 0));
    }

    /** Returns the value and the time to live of a version. */
    static Optional<Value> of(KeyValue kv) {
      return Optional.of(new Value(kv.value(), kv.ttlMillis()));
    }
  }

  /**
   * Waits until no other mirror with this name works. A repeated call takes the lock again, so that
   * earlier writes with an unknown outcome can no longer take effect.
   *
   * @throws IOException if a later attempt can succeed
   */
  void acquire(String name) throws IOException, InterruptedException;

  /**
   * Follows {@link #acquire}. From now on, the target throws
   * {@link io.quorate.client.changes.ChangeSinkException} if another client has written a key with
   * the prefix since the mirror began.
   */
  default void claim(Bytes prefix) throws IOException, InterruptedException {}

  /** Returns the id of the cluster. */
  long cluster();

  /** Returns whether the cluster requires authentication. */
  boolean isAuthEnabled();

  /** Returns the value of a key. */
  Optional<Bytes> get(Bytes key);

  /** Returns whether there are keys with the prefix that no mirror has created for itself. */
  boolean hasKeys(Bytes prefix);

  /**
   * Writes keys, and returns when all are confirmed. Each write takes effect only while this mirror
   * is the one that works, so that a paused process cannot overwrite later values. A value that
   * leaves no room for this condition in its request is written between two checks of the lock.
   *
   * @param keys new values; absent: the key is deleted
   * @throws IOException if the lock was lost
   */
  void write(Map<Bytes, Optional<Value>> keys) throws IOException, InterruptedException;

  /**
   * Same as {@link #write(Map)}, for keys of which some have a lease in the source.
   *
   * @param leaseSeconds for how long each of these keys stays after a promotion
   */
  default void write(Map<Bytes, Optional<Value>> keys, Map<Bytes, Long> leaseSeconds)
      throws IOException, InterruptedException {
    write(keys);
  }

  /** Lets the next mirror work. */
  @Override
  void close();
}

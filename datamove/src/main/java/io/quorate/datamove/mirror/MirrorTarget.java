package io.quorate.datamove.mirror;

import io.quorate.model.Bytes;
import java.util.Map;
import java.util.Optional;

/** Cluster that a mirror writes to. Blocks. Not thread-safe. */
public interface MirrorTarget extends AutoCloseable {
  /** Prefix of the keys that mirrors create. They are not copied. */
  Bytes OWN_KEYS = Bytes.utf8("quorate.mirror/");

  /** Waits until no other mirror with this name works. */
  void acquire(String name) throws InterruptedException;

  /** Returns the value of a key. */
  Optional<Bytes> get(Bytes key);

  /** Returns whether there are keys with the prefix that no mirror has created for itself. */
  boolean hasKeys(Bytes prefix);

  /**
   * Writes keys, and returns when all are confirmed. Each write takes effect only while this mirror is the one that
   * works, so that a paused process cannot overwrite later values.
   *
   * @param keys new values; absent: the key is deleted
   */
  void write(Map<Bytes, Optional<Bytes>> keys) throws InterruptedException;

  /** Lets the next mirror work. */
  @Override
  void close();
}

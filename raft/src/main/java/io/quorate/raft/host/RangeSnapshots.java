package io.quorate.raft.host;

import io.quorate.api.Api;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.WriteBatch;

/**
 * Snapshots of state machines that persist their state in the host's database. A local snapshot
 * only records that the log may be truncated. Files are created on demand for a replica that needs
 * them. The application implements this interface.
 */
@Api
public interface RangeSnapshots {
  /** Pins the current state. Must be fast and thread-safe, also while entries are applied. */
  Pinned pin();

  /**
   * Returns whether every current member could start with a state that was pinned earlier and apply
   * all later entries. Must be thread-safe.
   *
   * @param description value of {@link Pinned#description} for that state
   */
  boolean suffices(byte[] description);

  /**
   * Returns why a snapshot cannot be installed now. If the result is empty, its range is reserved
   * until {@link #install} or {@link #abandon}. Called before the files are downloaded, on the
   * downloading thread.
   *
   * @param description value of {@link Pinned#description} at the sender
   */
  Optional<String> refusal(byte[] description);

  /** Releases the reservation of the last {@link #refusal}, since no installation will follow. */
  void abandon();

  /**
   * Replaces the whole state of this replica with the files. The new state must be durable when the
   * method returns. If the process stops before that, the next start must find an empty replica.
   * Called on the apply thread.
   *
   * @param files the files in this directory may be moved
   * @param index last applied entry in the state, to be made durable with it
   * @param term term of that entry
   * @param description as for {@link #refusal}
   * @param raftState adds the group's snapshot metadata to the batch that makes the new state valid
   */
  void install(
      Path files, long index, long term, byte[] description, Consumer<WriteBatch> raftState)
      throws Exception;

  /** A pinned state. Not thread-safe. */
  interface Pinned extends AutoCloseable {
    /** Returns the index of the last entry included in the state. */
    long index();

    /** Returns the term of that entry. */
    long term();

    /**
     * Returns what a receiver must check before it downloads the files. Small; opaque to the host.
     */
    byte[] description();

    /**
     * Writes the state as files into the empty directory. Called at most once, on a thread that may
     * block.
     */
    void write(Path directory) throws Exception;

    @Override
    void close();
  }
}

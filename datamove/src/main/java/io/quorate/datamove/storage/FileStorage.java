package io.quorate.datamove.storage;

import java.io.InputStream;
import java.util.List;

/**
 * Place for the files of a backup or an archive. {@code toString} returns its name for messages.
 * All methods throw {@link StorageException} if the storage cannot be used. Thread-safe. Blocks on
 * I/O.
 */
public interface FileStorage {
  /**
   * A file or folder.
   *
   * @param name without the names of the folders that contain it
   * @param bytes size of a file; 0 for a folder
   */
  record Entry(String name, boolean isFolder, long bytes) {}

  /**
   * Returns the files and folders directly inside, in any order; none if the place does not exist.
   */
  List<Entry> list();

  /** Returns a place inside this one. It exists as soon as it has a file. */
  FileStorage folder(String name);

  /**
   * Opens a file.
   *
   * @throws StorageException.Missing if there is no such file
   */
  InputStream read(String name);

  /**
   * Starts a new file. Fails, at the latest in {@link NewFile#finish}, if a file with this name
   * exists.
   */
  NewFile create(String name);

  /**
   * Writes a small file at once, and replaces an existing one. Readers get the old or the new
   * content.
   */
  void put(String name, byte[] content);

  /** Deletes a file. Does nothing if it is missing. */
  void delete(String name);

  /** Deletes the place with all its files, in descending order of their names: a manifest first. */
  void deleteAll();

  /** Makes the names of files and folders durable. */
  void sync();

  /** Makes the caller the only writer of an archive. */
  WriterLock lock(String name);

  /** A file that counts only when it is complete. Not thread-safe. */
  interface NewFile extends AutoCloseable {
    /** Appends bytes. The caller may change the array afterwards. */
    void write(byte[] bytes);

    /** Completes the file. Durable on return. */
    void finish();

    /** Removes the file, unless it is complete. */
    @Override
    void close();
  }

  /** Right to write to an archive. */
  interface WriterLock extends AutoCloseable {
    /** Throws {@link StorageException} if another process has taken over. */
    void check();

    @Override
    void close();
  }
}

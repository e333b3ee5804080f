package io.quorate.datamove.storage;

/** A storage whose files can grow after they were created, so that each record is durable soon. */
public interface AppendableStorage extends FileStorage {
  /** Creates a file that readers see while it grows. */
  GrowingFile append(String name);

  /**
   * Cuts a file that was written by {@link #append} to a length and renames it. Durable on return.
   */
  void complete(String name, long bytes, String finalName);

  /** A file that grows. Not thread-safe. */
  interface GrowingFile extends AutoCloseable {
    /** Appends bytes. After a failure, the file may end with some of them. */
    void write(byte[] bytes);

    /** Makes everything written so far durable. */
    void sync();

    @Override
    void close();
  }
}

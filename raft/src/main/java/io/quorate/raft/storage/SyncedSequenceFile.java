package io.quorate.raft.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.file.FileStatus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A file next to the database with the last synced sequence number. All records up to it must stay
 * readable. Owned by {@link RaftDatabase}. Thread-safe; a write is one system call.
 *
 * <p>RocksDB cannot distinguish a record that is incomplete after a crash from one that was
 * corrupted later. It truncates its write-ahead log at both. Acknowledged records after a corrupt
 * one would be lost silently. This file reveals such a loss. It is written after each sync and
 * synced only once a second. After a power failure it may contain an older number, which is still
 * correct.
 */
final class SyncedSequenceFile implements AutoCloseable {
  static final String FILE = "durable.note";
  private static final int BYTES = 2 * Long.BYTES;
  /** The second number is the first XOR this value. Otherwise the file is corrupt. */
  private static final long XOR_MASK = 0x51_75_6f_72_61_74_65_31L;

  private final RandomAccessFile file;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final byte[] bytes = new byte[BYTES];

  @GuardedBy("lock")
  private long recorded;

  private SyncedSequenceFile(RandomAccessFile file, long recorded) {
    this.file = file;
    this.recorded = recorded;
  }

  /**
   * Reads the number from the file in the directory; 0 if there is no file.
   *
   * @throws DataLossException if the file is corrupt
   */
  static long read(Path directory) throws IOException {
    Path path = directory.resolve(FILE);
    if (!FileStatus.exists(path)) {
      return 0;
    }
    byte[] bytes = Files.readAllBytes(path);
    if (bytes.length == 0) {
      // A power failure occurred between the creation and the first write.
      return 0;
    }
    if (bytes.length == BYTES) {
      ByteBuffer numbers = ByteBuffer.wrap(bytes);
      long sequence = numbers.getLong();
      long turned = numbers.getLong();
      if (sequence >= 0 && turned == (sequence ^ XOR_MASK)) {
        return sequence;
      }
      if (sequence == 0 && turned == 0) {
        return 0;
      }
    }
    throw new DataLossException(directory, "the file " + FILE + " is corrupt");
  }

  static SyncedSequenceFile open(Path directory, long recorded) throws IOException {
    return new SyncedSequenceFile(
        new RandomAccessFile(directory.resolve(FILE).toFile(), "rw"), recorded);
  }

  /** Records that everything up to this sequence number was synced. */
  void synced(long sequence) throws IOException {
    lock.lock();
    try {
      if (sequence > recorded) {
        write(sequence);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Writes the present number again. */
  void rewrite() throws IOException {
    lock.lock();
    try {
      write(recorded);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void write(long sequence) throws IOException {
    ByteBuffer.wrap(bytes).putLong(sequence).putLong(sequence ^ XOR_MASK);
    file.seek(0);
    file.write(bytes);
    recorded = sequence;
  }

  /** Makes the number durable. An interrupt of the calling thread would close the file. */
  void sync() throws IOException {
    file.getChannel().force(false);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}

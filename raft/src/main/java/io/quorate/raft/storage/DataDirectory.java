package io.quorate.raft.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of one process: a lock against a second process, and an identity file that is
 * replaced atomically. That file also records the highest feature level at which the directory was
 * used. Blocks on disk I/O. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class DataDirectory implements AutoCloseable {
  private static final String LOCK = "LOCK";

  /** The names of the identity files of a store and of a PD. */
  private static final List<String> IDENTITIES = List.of("identity", "IDENTITY");

  /** Exists in the root directory of many file systems. */
  private static final String LOST_AND_FOUND = "lost+found";

  private final Path path;
  private final Path identityFile;
  private final FileChannel lockChannel;
  private final FileLock lock;

  /** The last level that {@link #recordLevel} has found or written. */
  @GuardedBy("this")
  private long recorded;

  private DataDirectory(Path path, Path identityFile, FileChannel lockChannel, FileLock lock) {
    this.path = path;
    this.identityFile = identityFile;
    this.lockChannel = lockChannel;
    this.lock = lock;
  }

  /**
   * Creates the directory if it does not exist, and locks it.
   *
   * @param identityName name of the identity file; if it does not exist, the directory must be
   *     empty
   * @param owner type of the process, such as {@code PD}, for the error message
   * @throws RefusedException if another process uses the directory, or if it contains other data,
   *     or data of a feature level that this build does not support
   */
  public static DataDirectory open(Path path, String identityName, String owner) {
    return open(path, identityName, owner, "--data-dir");
  }

  /**
   * Same as {@link #open(Path, String, String)} for a directory that another option selects.
   *
   * @param option for the error message
   */
  public static DataDirectory open(Path path, String identityName, String owner, String option) {
    FileChannel channel = null;
    try {
      DurableFile.createDirectories(path);
      Path identityFile = path.resolve(identityName);
      if (read(identityFile).isEmpty()) {
        requireEmpty(path, identityName, owner, option);
      }
      channel =
          OwnerOnly.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = tryLock(channel);
      if (lock != null) {
        OwnerOnly.warnIfOpen(path);
        return new DataDirectory(path, identityFile, channel, lock);
      }
      channel.close();
      throw new RefusedException("data directory " + path
          + " is in use by another process: stop that process, or choose another " + option);
    } catch (FileAlreadyExistsException e) {
      throw new RefusedException("data directory " + path + " is a file: choose another " + option);
    } catch (IOException e) {
      closeQuietly(channel, e);
      throw new RefusedException(
          "data directory " + path + " cannot be used (" + e.getClass().getSimpleName()
              + "): check the path and its permissions, or choose another " + option);
    }
  }

  /** The directory cannot be used. The message explains the cause and the solution in one line. */
  public static final class RefusedException extends RuntimeException {
    RefusedException(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * Checks the feature level of a directory that is only read.
   *
   * @throws RefusedException if this build does not support it
   */
  static void requireSupportedLevel(Path path) throws IOException {
    for (String name : IDENTITIES) {
      read(path.resolve(name));
    }
  }

  private static Optional<LevelledIdentity> read(Path file) throws IOException {
    return FileStatus.exists(file)
        ? Optional.of(LevelledIdentity.decode(Files.readAllBytes(file), file))
        : Optional.empty();
  }

  private static void requireEmpty(Path path, String identityName, String owner, String option)
      throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      Optional<String> foreign = files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals(LOCK) && !name.equals(LOST_AND_FOUND))
          .filter(name -> !name.startsWith(identityName))
          .findFirst();
      if (foreign.isPresent()) {
        throw new RefusedException("data directory " + path + " holds '" + foreign.get()
            + "' but no " + owner + " identity: choose an empty " + option);
      }
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  private static void closeQuietly(@Nullable FileChannel channel, IOException cause) {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
    }
  }

  public Path path() {
    return path;
  }

  /** Returns the directory of the process's {@link RaftDatabase}. */
  public Path database() {
    return path.resolve("db");
  }

  /**
   * Checks that the directory of the database contains one. The owner calls it if its identity says
   * that the database was created: opening it would create an empty one.
   *
   * @throws DataLossException if it is missing
   */
  public void requireDatabase() {
    try {
      DurableFile.createDirectories(database());
      RocksFiles.requireExisting(database());
    } catch (IOException e) {
      throw new UncheckedIOException("database in " + database() + " cannot be read: " + e, e);
    }
  }

  public Path identityFile() {
    return identityFile;
  }

  /** Returns the content of the identity file; empty if it does not exist. */
  public Optional<byte[]> readIdentity() throws IOException {
    return read(identityFile).map(stored -> stored.text().getBytes(ISO_8859_1));
  }

  /**
   * Replaces the identity file. After a crash it has either the old or the new content. The change
   * is durable when the method returns.
   */
  public synchronized void writeIdentity(byte[] content) {
    try {
      DurableFile.replace(
          identityFile, new LevelledIdentity(new String(content, ISO_8859_1), level()).encode());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Records a feature level of the cluster, unless the directory has a higher one. The identity
   * must exist. The record is durable when the method returns; only then may the level be used.
   */
  public synchronized void recordLevel(long level) {
    if (level <= recorded) {
      return;
    }
    try {
      LevelledIdentity stored =
          read(identityFile).orElseThrow(() -> new NoSuchFileException(identityFile.toString()));
      if (level > stored.level()) {
        DurableFile.replace(identityFile, new LevelledIdentity(stored.text(), level).encode());
      }
      recorded = Math.max(level, stored.level());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the recorded feature level; 0 if there is none. */
  public synchronized long level() {
    try {
      return read(identityFile).map(LevelledIdentity::level).orElse(0L);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      lock.release();
      lockChannel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.quorate.client.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads TLS files after they have changed. If the new files cannot be used, for example because
 * only one of two was replaced so far, the previous content stays in use. Owned by the key or trust
 * manager that uses the files. Thread-safe. Blocks on disk I/O.
 */
final class RenewedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RenewedFiles.class);

  /** Minimum time between two checks. */
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Loads the files. If it fails, the previously loaded content must stay in use. */
  interface Reading {
    void read() throws IOException, GeneralSecurityException;
  }

  private final List<Path> files;
  private final LongSupplier nanos;
  private final Reading reading;

  @GuardedBy("this")
  private List<Optional<State>> seen;

  @GuardedBy("this")
  private boolean unusable;

  @GuardedBy("this")
  private long checkedNanos;

  /** Detects a change. The size is needed, too, since two writes may have the same time. */
  private record State(FileTime changed, long bytes) {}

  /**
   * Reads the files.
   *
   * @param nanos monotonic clock
   */
  RenewedFiles(List<Path> files, LongSupplier nanos, Reading reading)
      throws IOException, GeneralSecurityException {
    this.files = files;
    this.nanos = nanos;
    this.reading = reading;
    this.seen = states();
    this.checkedNanos = nanos.getAsLong();
    reading.read();
  }

  /** Returns an empty value for a missing file. */
  private List<Optional<State>> states() {
    return files.stream().map(RenewedFiles::state).toList();
  }

  private static Optional<State> state(Path file) {
    try {
      return Optional.of(new State(Files.getLastModifiedTime(file), Files.size(file)));
    } catch (IOException notThere) {
      return Optional.empty();
    }
  }

  /** Reloads the files if they have changed. Called when a connection starts. */
  synchronized void check() {
    long now = nanos.getAsLong();
    if (now - checkedNanos < CHECK_INTERVAL_NANOS) {
      return;
    }
    checkedNanos = now;
    List<Optional<State>> found = states();
    boolean changed = !found.equals(seen);
    if (!changed && !unusable) {
      return;
    }
    seen = found;
    try {
      reading.read();
      unusable = false;
      LOG.info("TLS files reloaded: files={}", files);
    } catch (IOException | GeneralSecurityException | RuntimeException failure) {
      // The file may have been read during a write. Try again at each check, but log only once.
      unusable = true;
      if (changed) {
        LOG.warn(
            "reloading TLS files failed, the previous ones stay in use: files={} cause={}",
            files,
            failure.toString());
      }
    }
  }
}

package io.quorate.cli.server;

import io.quorate.cli.exit.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.LoggerFactory;

/**
 * Ends the stores that were added to {@code quorate dev} together with it. {@code dev} holds a lock
 * on a file, and the stores wait for that lock. The system releases it also after {@code kill -9}.
 * Thread-safe.
 */
public final class OwnerLock implements AutoCloseable {
  /** The environment variable that names the file for an added store. */
  public static final String VARIABLE = "QUORATE_OWNER_LOCK";

  private final FileChannel channel;

  private OwnerLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Blocks until this process holds the lock. */
  public static OwnerLock acquire(Path file) {
    try {
      FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      try {
        channel.lock();
      } catch (IOException e) {
        channel.close();
        throw e;
      }
      return new OwnerLock(channel);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops this process gracefully when its owner ends, if it has one. Does not block. */
  static void exitWithOwner() {
    String file = System.getenv(VARIABLE);
    if (file != null) {
      Thread thread = new Thread(() -> exitAfterRelease(Path.of(file)), "owner-lock");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void exitAfterRelease(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.lock(0, Long.MAX_VALUE, /* shared= */ true);
    } catch (IOException e) {
      LoggerFactory.getLogger(OwnerLock.class)
          .warn("this process cannot notice the end of 'quorate dev': cause={}", e.toString());
      return;
    }
    LoggerFactory.getLogger(OwnerLock.class).info("process stops because 'quorate dev' has ended");
    System.exit(ExitCode.OK);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

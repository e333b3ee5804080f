package io.quorate.cli.local;

import io.quorate.cli.server.OwnerLock;
import io.quorate.embedded.NotServingException;
import io.quorate.file.OwnerOnly;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records the cluster of {@code quorate dev} in its directory, so that {@code quorate cluster add}
 * can add stores. These are processes of their own, which end with {@code dev}. Blocks on disk I/O.
 *
 * @param cluster the directory, with the files of the added stores
 */
record DevDirectory(ClusterHost cluster) {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Pattern OWNER = Pattern.compile("(?m)^pid=(\\d{1,18})$");

  private Path file() {
    return cluster.directory().resolve("dev.properties");
  }

  /** Returns the layout with all added stores, also if {@code dev} has ended. */
  Optional<ClusterLayout> layout() {
    return text().map(ClusterLayout::decode);
  }

  /** Returns the layout if {@code dev} is running. */
  Optional<ClusterLayout> running() {
    return owner().flatMap(process -> layout());
  }

  /** Returns whether {@code dev} was killed, and may have left added stores running. */
  boolean isAbandoned() {
    return text().filter(text -> OWNER.matcher(text).find()).isPresent()
        && owner().isEmpty();
  }

  /** Records that this process runs the cluster. Added stores end when the lock is closed. */
  OwnerLock claim(ClusterLayout layout) {
    OwnerLock lock = OwnerLock.acquire(lockFile());
    write(layout, Optional.of(ProcessHandle.current()));
    return lock;
  }

  /** Returns the command for a store that ends with {@code dev}. */
  JavaCommand storeCommand() {
    return JavaCommand.likeThisProcess()
        .withVariable(OwnerLock.VARIABLE, lockFile().toString());
  }

  private Path lockFile() {
    return cluster.directory().resolve("dev.lock");
  }

  /** Fails if {@code dev} is running. */
  void requireStopped() {
    owner().ifPresent(process -> {
      throw new NotServingException(
          "'quorate dev' already runs the cluster in " + cluster.directory() + ", with pid "
              + process.pid() + ": use that cluster, or stop it with Ctrl-C or SIGTERM");
    });
  }

  /**
   * Returns the number of stores so far. Both {@code dev} and {@code cluster start} may have run
   * the directory, and each must start the stores that were added to the other.
   */
  int stores() {
    return Math.max(
        layout().map(ClusterLayout::stores).orElse(0),
        cluster.layout().map(ClusterLayout::stores).orElse(0));
  }

  /** Records added stores. */
  void update(ClusterLayout layout) {
    write(layout, owner());
  }

  /** Stops the added stores, and records that no process runs the cluster. */
  void release() {
    layout().ifPresent(layout -> {
      write(layout, Optional.empty());
      cluster.stop(layout, STOP_TIMEOUT);
    });
  }

  /** Returns the process of {@code dev} if it is running. */
  Optional<ProcessHandle> owner() {
    return text()
        .map(OWNER::matcher)
        .filter(Matcher::find)
        .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))))
        // Another program may have received the pid of a process that was killed.
        // In a container, the next 'dev' itself receives it.
        .filter(process -> !process.equals(ProcessHandle.current()))
        .filter(process -> ProcessHost.arguments(process).contains("dev"));
  }

  private Optional<String> text() {
    try {
      return Optional.of(Files.readString(file()));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(ClusterLayout layout, Optional<ProcessHandle> owner) {
    String text =
        layout.encode() + owner.map(process -> "pid=" + process.pid() + "\n").orElse("");
    try {
      OwnerOnly.createDirectories(cluster.directory());
      Path written = Files.writeString(file().resolveSibling("dev.properties.tmp"), text);
      Files.move(written, file(), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

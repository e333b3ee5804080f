package io.quorate.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner can use, whatever the umask is. Existing ones
 * keep their permissions. Stateless. Blocks on disk I/O.
 */
public final class OwnerOnly {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerOnly.class);

  private OwnerOnly() {}

  /** Creates a directory and its missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, permissions(directory, "rwx------"));
  }

  /** Opens a file that the options may create. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), ofFile(file));
  }

  /** Returns the attributes of a new file, for other ways to open it. */
  public static FileAttribute<?>[] ofFile(Path file) {
    return permissions(file, "rw-------");
  }

  /** Logs a warning if other users have any permission for the directory. */
  public static void warnIfOpen(Path directory) throws IOException {
    if (!isPosix(directory)) {
      return;
    }
    String found = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
    if (!found.endsWith("------")) {
      LOG.warn(
          "data directory is open to other users, restrict it with 'chmod -R go= DIR': directory={} permissions={}",
          directory,
          found);
    }
  }

  private static FileAttribute<?>[] permissions(Path path, String text) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}

package io.quorate.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Checks whether a file exists. The methods of {@link Files} with these names return false if the
 * check fails, so an unreadable file would count as missing. These throw
 * {@link UncheckedIOException}. Stateless. Blocks on disk I/O.
 */
public final class FileStatus {
  private FileStatus() {}

  public static boolean exists(Path path) {
    return attributes(path).isPresent();
  }

  public static boolean isDirectory(Path path) {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  /** Returns the size of a file; 0 if it does not exist, as when it was deleted after a listing. */
  public static long sizeOrZero(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException missing) {
      return 0;
    }
  }

  private static Optional<BasicFileAttributes> attributes(Path path) {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      // Nothing exists below a regular file. The JDK has no exception type for this error.
      Path parent = path.getParent();
      if (parent != null && !isDirectory(parent)) {
        return Optional.empty();
      }
      throw new UncheckedIOException("cannot check whether " + path + " exists: " + e, e);
    }
  }
}

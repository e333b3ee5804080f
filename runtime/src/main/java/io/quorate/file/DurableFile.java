package io.quorate.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Replaces small files so that a crash cannot damage them. What it creates is for the owner only.
 * Stateless. Blocks on disk I/O.
 */
public final class DurableFile {
  private DurableFile() {}

  /**
   * Creates or replaces a file. After a crash it has either the old or the new content. The change
   * is durable when the method returns.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    // A file that an earlier attempt has left would keep its permissions.
    Files.deleteIfExists(fresh);
    try (FileChannel out =
        OwnerOnly.open(fresh, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    syncParent(file);
  }

  /**
   * Creates a directory and its missing parents. Those that it creates are durable when the method
   * returns.
   */
  public static void createDirectories(Path directory) throws IOException {
    if (!FileStatus.isDirectory(directory)) {
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null) {
        createDirectories(parent);
      }
      OwnerOnly.createDirectories(directory);
      syncParent(directory);
    }
  }

  private static void syncParent(Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
  }
}

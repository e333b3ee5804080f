package io.quorate.raft.storage;

import io.quorate.api.Internal;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Replaces small files so that a crash cannot damage them. Stateless. Blocks on disk I/O.
 *
 * @hidden
 */
@Internal
public final class DurableFile {
  private DurableFile() {}

  /**
   * Creates or replaces a file. After a crash it has either the old or the new content. The change
   * is durable when the method returns.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    io.quorate.file.DurableFile.replace(file, content);
  }
}

package io.quorate.datamove.feed;

import io.quorate.api.Internal;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Names feeds so that each destination has a GC barrier of its own, also if the feeds have the same
 * name. Stateless.
 *
 * @hidden
 */
@Internal
public final class FeedNames {
  private static final int ID_CHARS = 8;

  private FeedNames() {}

  /**
   * Returns the name of a feed in the cluster.
   *
   * @param destination distinguishes the destination from all others, and is the same at every
   *     start
   */
  public static String of(String name, String destination) {
    return name + "#"
        + UUID.nameUUIDFromBytes(destination.getBytes(StandardCharsets.UTF_8))
            .toString()
            .substring(0, ID_CHARS);
  }

  /**
   * Returns the random id of a destination from one of its files, which is created at the first
   * start. Blocks on I/O.
   */
  public static String storedId(FileStorage storage, String file) {
    try (InputStream in = storage.read(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (StorageException.Missing e) {
      String id = UUID.randomUUID().toString();
      storage.put(file, id.getBytes(StandardCharsets.UTF_8));
      return id;
    } catch (IOException e) {
      throw new StorageException("cannot read " + storage + "/" + file + ": " + e.getMessage(), e);
    }
  }
}

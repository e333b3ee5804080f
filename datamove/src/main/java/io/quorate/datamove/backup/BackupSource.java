package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Source of a restore. Several threads may read its files, each one a different file. */
@Api
public interface BackupSource extends AutoCloseable {
  /** Returns the description of the content. */
  Manifest manifest();

  /**
   * Returns the users and roles; empty if an older version wrote the source, which did not record
   * them.
   */
  Optional<AuthImage> auth();

  /** Returns the namespace from which it was copied; empty if it does not record that. */
  default Optional<String> namespace() {
    return Optional.empty();
  }

  /** Returns whether it is only the first namespace of a copy that has further ones. */
  default boolean hasOtherNamespaces() {
    return false;
  }

  /**
   * Returns the highest revision that clients of the copied cluster are known to have seen. An
   * archive knows later ones than it restores.
   */
  default long newestRevision() {
    return manifest().revision();
  }

  /** Reads a complete file, and throws an exception if it does not match the manifest. */
  void verify(Manifest.BackupFile file);

  /** Same, and reports the size of each part that it has read. */
  default void verify(Manifest.BackupFile file, LongConsumer read) {
    verify(file);
    read.accept(file.bytes());
  }

  /** Passes the keys of a file to the consumer in their order, block by block. */
  void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each);

  /** Removes temporary files. */
  @Override
  default void close() {}
}

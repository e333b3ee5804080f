package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import java.util.List;
import java.util.function.Consumer;

/** Source of a restore. Several threads may read its files, each one a different file. */
public interface BackupSource {
  /** Returns the description of the content. */
  Manifest manifest();

  /** Reads a complete file, and throws an exception if it does not match the manifest. */
  void verify(Manifest.BackupFile file);

  /** Passes the keys of a file to the consumer, block by block. */
  void read(Manifest.BackupFile file, Consumer<List<KeyValue>> each);
}

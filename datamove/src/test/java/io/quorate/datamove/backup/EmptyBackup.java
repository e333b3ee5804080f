package io.quorate.datamove.backup;

import io.quorate.datamove.storage.FileStorage;
import java.util.List;

/** Writes a complete backup without keys. */
public final class EmptyBackup {
  private EmptyBackup() {}

  public static void write(FileStorage place, long revision) {
    BackupStore.create(place)
        .finish(new Manifest(Manifest.FORMAT, "1", revision, 0, 0, List.of(), List.of()));
  }
}

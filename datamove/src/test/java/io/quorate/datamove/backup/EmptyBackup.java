package io.quorate.datamove.backup;

import io.quorate.datamove.storage.FileStorage;
import java.util.List;

/** Writes a complete backup without keys. */
public final class EmptyBackup {
  private EmptyBackup() {}

  public static void write(FileStorage place, long revision) {
    write(place, revision, "1");
  }

  public static void write(FileStorage place, long revision, String cluster) {
    BackupStore.create(place)
        .finish(new Manifest(Manifest.FORMAT, cluster, revision, 0, 0, List.of(), List.of()));
  }
}

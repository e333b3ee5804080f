package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CheckedJson;
import java.io.IOException;
import java.util.Optional;

/**
 * A file with the last moment at which a process was up to date. Changes do not tell that of an
 * idle cluster. Thread-safe. Blocks on I/O.
 */
record MomentFile(FileStorage storage, String name) {
  /** Returns the file for the keys and users of a timeline. */
  static MomentFile ofChanges(FileStorage archive, int timeline) {
    return new MomentFile(archive, "archive-" + timeline + ".time");
  }

  /** Returns the file for a list of namespaces. */
  static MomentFile ofList(FileStorage archive, int timeline) {
    return new MomentFile(archive, "_archives-" + timeline + ".time");
  }

  Optional<Moment> read() {
    try {
      return Optional.of(CheckedJson.read(storage, name, Moment.class));
    } catch (StorageException.Missing e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new BackupException(
          storage + "/" + name + " is corrupt: " + e.getMessage() + "; move it out of the archive",
          e);
    }
  }

  void write(Moment moment) {
    storage.put(name, CheckedJson.encode(moment));
  }
}

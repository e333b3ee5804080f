package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupBlock;
import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.datamove.storage.FileStorage;
import java.util.List;

/**
 * Merges small files of changes into larger ones. The small files are deleted after the larger one
 * is complete. Readers ignore files that another one covers, so a merge can be interrupted at any
 * time. Blocks on I/O.
 */
final class ChangeMerger {
  private final ArchiveStore store;

  ChangeMerger(ArchiveStore store) {
    this.store = store;
  }

  /** Merges until there are only a few small files. */
  void run() {
    while (true) {
      List<ChangeFile> files = store.changes();
      ChangeFile.covered(files).forEach(file -> store.storage().delete(file.name()));
      List<ChangeFile> small = MergePlan.next(ChangeFile.withoutOverlap(files));
      if (small.isEmpty()) {
        return;
      }
      merge(small);
    }
  }

  /** Writes one file with the changes of several adjacent ones, whose checksums are verified. */
  void merge(List<ChangeFile> files) {
    Span span =
        new Span(files.get(0).span().from(), files.get(files.size() - 1).span().to());
    try (FileStorage.NewFile merged = store.storage().create(ChangeFile.name(span))) {
      merged.write(BackupBlock.magic());
      for (ChangeFile file : files) {
        store.reader().read(file, records -> ChangeWriter.blocks(records).forEach(merged::write));
      }
      merged.finish();
    }
  }
}

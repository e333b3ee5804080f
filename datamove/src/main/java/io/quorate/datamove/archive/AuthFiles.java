package io.quorate.datamove.archive;

import io.quorate.auth.AuthImage;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.datamove.storage.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The users and roles of an archive after each of their changes, in files
 * {@code auth-REVISION.qbk}. They have no revisions of their own, so a file has the name of the
 * last archived revision. Thread-safe. Blocks on I/O.
 */
record AuthFiles(FileStorage storage) {
  private static final Pattern NAME = Pattern.compile("auth-(\\d+)\\.qbk");

  private static String name(long revision) {
    return "auth-" + revision + ".qbk";
  }

  /** Returns the revisions of all files. */
  NavigableSet<Long> revisions() {
    return storage.list().stream()
        .map(entry -> NAME.matcher(entry.name()))
        .filter(Matcher::matches)
        .map(name -> Long.parseLong(name.group(1)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  void write(long revision, AuthImage auth) {
    storage.put(name(revision), BackupBlock.encode(List.of(BackupRecords.auth(auth))));
  }

  AuthImage read(long revision) {
    try (InputStream in = storage.read(name(revision))) {
      return BackupRecords.authImage(BackupBlock.decode(in.readAllBytes()).get(0));
    } catch (IOException | BackupException e) {
      throw new BackupException(
          "cannot read " + TimelineStorage.path(storage, name(revision)) + ": " + e.getMessage()
              + "; take it from another copy, or choose a --to-revision before " + revision
              + ". If you move it out of the archive, earlier users and roles are restored",
          e);
    }
  }

  /** Returns the last users and roles that were archived between two revisions, both included. */
  Optional<AuthImage> last(long from, long to) {
    return Optional.ofNullable(revisions().floor(to))
        .filter(revision -> revision >= from)
        .map(this::read);
  }

  /** Deletes the files from before a revision. */
  void deleteBefore(long revision) {
    revisions().headSet(revision).forEach(old -> storage.delete(name(old)));
  }
}

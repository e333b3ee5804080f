package io.quorate.datamove.archive;

import io.quorate.auth.AuthImage;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.storage.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The users and roles of an archive after each of their changes. They have no revisions of their
 * own, so the name of a file has the {@link Window} of its change:
 * {@code auth-REVISION-MILLIS-AUTH_REVISION-AFTER_REVISION-AFTER_MILLIS.qbk}. Release 0.9 and
 * earlier wrote only the first number. Thread-safe. Blocks on I/O.
 */
record AuthFiles(FileStorage storage) {
  private static final Pattern NAME =
      Pattern.compile("auth-(\\d+)(?:-(\\d+)-(\\d+)-(\\d+)-(\\d+))?\\.qbk");

  /**
   * A stored file.
   *
   * @param revision of the cluster when the users were read
   */
  record AuthFile(String name, long revision, long authRevision, Optional<Window> window) {
    private Window.Outcome at(ArchivePoint point, long keysRevision) {
      return window
          .map(known -> known.at(point))
          .orElse(
              point.isEnd() || revision <= keysRevision
                  ? Window.Outcome.DONE
                  : Window.Outcome.NOT_YET);
    }
  }

  /** Returns all files, the oldest first. */
  List<AuthFile> list() {
    return storage.list().stream()
        .map(entry -> NAME.matcher(entry.name()))
        .filter(Matcher::matches)
        .map(AuthFiles::parse)
        .sorted(Comparator.comparingLong(AuthFile::revision)
            .thenComparingLong(AuthFile::authRevision)
            .thenComparing(AuthFile::name))
        .toList();
  }

  private static AuthFile parse(Matcher name) {
    IntToLongFunction number = group -> Long.parseLong(name.group(group));
    Optional<Window> window = Optional.ofNullable(name.group(2))
        .map(present -> new Window(
            new Moment(number.applyAsLong(4), number.applyAsLong(5)),
            new Moment(number.applyAsLong(1), number.applyAsLong(2))));
    return new AuthFile(
        name.group(),
        number.applyAsLong(1),
        window.isPresent() ? number.applyAsLong(3) : 0,
        window);
  }

  void write(Window window, long authRevision, AuthImage auth) {
    storage.put(
        "auth-" + window.by().revision() + "-" + window.by().millis() + "-" + authRevision + "-"
            + window.after().revision() + "-" + window.after().millis() + ".qbk",
        BackupBlock.encode(List.of(BackupRecords.auth(auth))));
  }

  AuthImage read(AuthFile file) {
    try (InputStream in = storage.read(file.name())) {
      return BackupRecords.authImage(BackupBlock.decode(in.readAllBytes()).get(0));
    } catch (IOException | BackupException e) {
      throw new BackupException(
          "cannot read " + TimelineStorage.path(storage, file.name()) + ": " + e.getMessage()
              + "; take it from another copy, or choose a --to-revision before " + file.revision()
              + ". If you move it out of the archive, earlier users and roles are restored",
          e);
    }
  }

  /**
   * Returns the users and roles at a point.
   *
   * @param keysRevision the revision whose keys are restored
   * @param base from which they are restored
   * @throws BackupException if they changed around that point while the archive was not running
   */
  Optional<AuthImage> at(ArchivePoint point, long keysRevision, BackupSource base) {
    List<AuthFile> files = list();
    int next = files.size();
    while (next > 0 && files.get(next - 1).at(point, keysRevision) != Window.Outcome.DONE) {
      next--;
    }
    Optional<AuthFile> last = next == 0 ? Optional.empty() : Optional.of(files.get(next - 1));
    long baseRevision = base.manifest().revision();
    // In an idle cluster, the base may be later than the time. So it counts only for a revision, or
    // with the files of earlier releases.
    Optional<AuthImage> found = last.filter(file -> file.revision() >= baseRevision
            || (file.window().isPresent() && point.time().isPresent()))
        .map(this::read)
        .or(base::auth);
    if (next < files.size()
        && files.get(next).at(point, keysRevision) == Window.Outcome.UNKNOWN
        && !found.equals(Optional.of(read(files.get(next))))) {
      throw unknown(files.get(next).window().orElseThrow());
    }
    return found;
  }

  private BackupException unknown(Window window) {
    return new BackupException(
        "users or roles changed while the archive " + storage + " was not running, between "
            + Instant.ofEpochMilli(window.after().millis()) + " and "
            + Instant.ofEpochMilli(window.by().millis())
            + ": choose a --to-revision of at most " + window.after().revision() + " or at least "
            + window.by().revision()
            + ", or restore the keys alone with --without-auth");
  }

  /** Deletes the files that no point from a revision on needs. */
  void deleteBefore(long revision) {
    List<AuthFile> older =
        list().stream().filter(file -> file.revision() < revision).toList();
    older.stream()
        .limit(Math.max(0, older.size() - 1))
        .forEach(file -> storage.delete(file.name()));
  }
}

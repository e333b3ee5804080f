package io.quorate.datamove.archive;

import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.FileStorage;
import java.io.InputStream;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The base backups, changes and users of one timeline, under the names that they have in an archive
 * with no other. From the second timeline on, the first number of a stored name has the timeline's
 * number before 19 digits. Earlier releases fail on such a number, and so mix no timelines.
 * Thread-safe. Blocks on I/O.
 */
class TimelineStorage implements FileStorage {
  static final int FIRST = 1;

  private static final int DIGITS = 19;
  private static final Pattern NAME =
      Pattern.compile("((?:base|changes|auth)-)(\\d{1,28})(\\D.*|)");

  private final FileStorage archive;
  private final int number;

  private TimelineStorage(FileStorage archive, int number) {
    this.archive = archive;
    this.number = number;
  }

  static FileStorage of(FileStorage archive, int number) {
    return archive instanceof AppendableStorage local
        ? new OnDisk(local, number)
        : new TimelineStorage(archive, number);
  }

  /** Returns the timeline to which a stored name belongs; empty if it belongs to none. */
  static OptionalInt timelineOf(String stored) {
    Matcher parts = NAME.matcher(stored);
    if (!parts.matches()) {
      return OptionalInt.empty();
    }
    int extra = parts.group(2).length() - DIGITS;
    return OptionalInt.of(
        extra <= 0 ? FIRST : Integer.parseInt(parts.group(2).substring(0, extra)));
  }

  /** Returns where operators find a file. */
  static String path(FileStorage storage, String name) {
    return storage + "/" + (storage instanceof TimelineStorage own ? own.stored(name) : name);
  }

  final String stored(String name) {
    Matcher parts = NAME.matcher(name);
    if (number == FIRST || !parts.matches()) {
      return name;
    }
    String digits = parts.group(2);
    return parts.group(1) + number + "0".repeat(DIGITS - digits.length()) + digits + parts.group(3);
  }

  private String own(String stored) {
    Matcher parts = NAME.matcher(stored);
    if (number == FIRST || !parts.matches()) {
      return stored;
    }
    String digits = parts.group(2);
    return parts.group(1)
        + Long.parseLong(digits.substring(digits.length() - DIGITS))
        + parts.group(3);
  }

  @Override
  public List<Entry> list() {
    return archive.list().stream()
        .filter(entry -> timelineOf(entry.name()).equals(OptionalInt.of(number)))
        .map(entry -> new Entry(own(entry.name()), entry.isFolder(), entry.bytes()))
        .toList();
  }

  @Override
  public FileStorage folder(String name) {
    return archive.folder(stored(name));
  }

  @Override
  public InputStream read(String name) {
    return archive.read(stored(name));
  }

  @Override
  public NewFile create(String name) {
    return archive.create(stored(name));
  }

  @Override
  public void put(String name, byte[] content) {
    archive.put(stored(name), content);
  }

  @Override
  public void delete(String name) {
    archive.delete(stored(name));
  }

  /** Deletes the base backups first, so that nothing is restored from a part of the files. */
  @Override
  public void deleteAll() {
    List<Entry> all = list();
    all.stream().filter(Entry::isFolder).forEach(base -> folder(base.name()).deleteAll());
    all.stream().filter(entry -> !entry.isFolder()).forEach(file -> delete(file.name()));
  }

  @Override
  public void sync() {
    archive.sync();
  }

  /** Each timeline has its own lock, so that no predecessor can stop its writer. */
  @Override
  public WriterLock lock(String name) {
    return archive.lock(number == FIRST ? name : name + "." + number);
  }

  @Override
  public String toString() {
    return archive.toString();
  }

  private static final class OnDisk extends TimelineStorage implements AppendableStorage {
    private final AppendableStorage local;

    OnDisk(AppendableStorage local, int number) {
      super(local, number);
      this.local = local;
    }

    @Override
    public GrowingFile append(String name) {
      return local.append(stored(name));
    }

    @Override
    public void complete(String name, long bytes, String finalName) {
      local.complete(stored(name), bytes, stored(finalName));
    }
  }
}

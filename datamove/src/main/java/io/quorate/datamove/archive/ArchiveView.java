package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.storage.FileStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The one line of history that an archive restores: its newest timeline, and each earlier one up to
 * where it was succeeded. A timeline is read only when it is needed. Not thread-safe. Blocks on
 * I/O.
 */
final class ArchiveView {
  private final TimelineHistory history;

  /** The newest first. */
  private final List<Integer> numbers;

  private final List<Part> opened = new ArrayList<>();

  /**
   * What a timeline contributes.
   *
   * @param end its files are read up to this revision
   */
  record Part(int number, long end, ArchiveStore store, List<Base> bases, List<ChangeFile> files) {
    Timeline timeline() {
      return new Timeline(
          bases.stream().map(Base::revision).toList(),
          files.stream().map(ChangeFile::span).toList());
    }
  }

  private ArchiveView(TimelineHistory history, NavigableSet<Integer> numbers) {
    this.history = history;
    this.numbers = List.copyOf(numbers.descendingSet());
  }

  static ArchiveView of(FileStorage storage) {
    return of(storage, 0);
  }

  /** @param timeline is read to its end, as if it had no successor; 0: the newest */
  static ArchiveView of(FileStorage storage, int timeline) {
    TimelineHistory history = new TimelineHistory(storage);
    NavigableSet<Integer> numbers = history.numbers();
    if (timeline != 0 && !numbers.contains(timeline)) {
      throw new BackupException(
          storage + " has no timeline " + timeline + ": choose --timeline from " + numbers);
    }
    return new ArchiveView(history, timeline == 0 ? numbers : numbers.headSet(timeline, true));
  }

  Part newest() {
    return part(0).orElseThrow();
  }

  /** Returns a part by its distance from the newest; empty before the start of the history. */
  private Optional<Part> part(int index) {
    while (opened.size() <= index) {
      if (opened.size() == numbers.size()) {
        return Optional.empty();
      }
      long end = Long.MAX_VALUE;
      if (!opened.isEmpty()) {
        Part next = opened.get(opened.size() - 1);
        end = Math.min(next.end(), history.find(next.number()).orElseThrow().predecessorsEnd());
      }
      if (end == 0) {
        return Optional.empty();
      }
      opened.add(open(numbers.get(opened.size()), end));
    }
    return Optional.of(opened.get(index));
  }

  private Part open(int number, long end) {
    ArchiveStore store = new ArchiveStore(TimelineStorage.of(history.storage(), number));
    return new Part(
        number,
        end,
        store,
        store.bases().stream().filter(base -> base.revision() <= end).toList(),
        store.readableChanges().stream()
            .filter(file -> file.span().from() < end)
            .map(file -> file.withSpan(
                new Timeline.Span(file.span().from(), Math.min(end, file.span().to()))))
            .toList());
  }

  /** Returns all parts, the oldest first. */
  List<Part> parts() {
    List<Part> all = new ArrayList<>();
    for (Optional<Part> next = part(0); next.isPresent(); next = part(all.size())) {
      all.add(0, next.get());
    }
    return all;
  }

  /** Returns the part that restores a revision. */
  Optional<Part> partFor(long revision) {
    for (int index = 0; ; index++) {
      Optional<Part> part = part(index);
      if (part.isEmpty() || part.get().timeline().baseFor(revision).isPresent()) {
        return part;
      }
    }
  }

  /** Returns the ranges of revisions that can be restored, both ends included. */
  List<Timeline.Span> restorable() {
    return parts().stream()
        .flatMap(part -> part.timeline().restorable().stream())
        .toList();
  }

  /** Returns the last revision that can be restored; 0 if there is none. */
  long end() {
    List<Timeline.Span> own = newest().timeline().restorable();
    return (own.isEmpty() ? restorable() : own)
        .stream().mapToLong(Timeline.Span::to).max().orElse(0);
  }

  /** Returns the last revision of any file, whether or not it can be restored. */
  long lastArchived() {
    return parts().stream()
        .flatMapToLong(part -> LongStream.concat(
            part.bases().stream().mapToLong(Base::revision),
            part.files().stream().mapToLong(file -> file.span().to())))
        .max()
        .orElse(0);
  }

  /** Returns whether the last archived change of the newest cluster can be restored. */
  boolean isComplete() {
    return !newest().bases().isEmpty() && !newest().timeline().hasLooseEnd();
  }
}

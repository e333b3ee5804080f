package io.quorate.datamove.archive;

import io.quorate.datamove.archive.Timeline.Span;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of changes in an archive. It is named by the revisions that it covers. While it grows,
 * only its start is known. Pure.
 *
 * @param name name in the archive
 * @param span revisions to read from the file, which can have more
 * @param bytes size
 */
record ChangeFile(String name, Span span, long bytes) {
  private static final Pattern COMPLETE = Pattern.compile("changes-(\\d+)-(\\d+)\\.qca");
  private static final Pattern GROWING = Pattern.compile("changes-(\\d+)\\.open");

  static String name(Span span) {
    return "changes-" + span.from() + "-" + span.to() + ".qca";
  }

  static String growingName(long from) {
    return "changes-" + from + ".open";
  }

  /** Returns the complete file with this name; empty if the name is another one. */
  static Optional<ChangeFile> complete(String name, long bytes) {
    Matcher parts = COMPLETE.matcher(name);
    return parts.matches()
        ? Optional.of(new ChangeFile(
            name, new Span(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))), bytes))
        : Optional.empty();
  }

  /** Returns the growing file with this name; empty if the name is another one. */
  static Optional<ChangeFile> growing(String name, long bytes) {
    Matcher parts = GROWING.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long from = Long.parseLong(parts.group(1));
    return Optional.of(new ChangeFile(name, new Span(from, from), bytes));
  }

  boolean isGrowing() {
    return GROWING.matcher(name).matches();
  }

  ChangeFile withSpan(Span other) {
    return new ChangeFile(name, other, bytes);
  }

  /** Returns whether this file has all changes of another one. */
  boolean covers(Span other) {
    return span.from() <= other.from() && other.to() <= span.to();
  }

  /**
   * Selects what to read, in the order of the revisions, so that each revision is read once. Files
   * overlap when small ones were merged but not yet deleted.
   */
  static List<ChangeFile> withoutOverlap(List<ChangeFile> files) {
    List<ChangeFile> selected = new ArrayList<>();
    long end = Long.MIN_VALUE;
    for (ChangeFile file : sorted(files)) {
      if (file.span().to() > end) {
        selected.add(file.withSpan(
            new Span(Math.max(end, file.span().from()), file.span().to())));
        end = file.span().to();
      }
    }
    return selected;
  }

  /** Returns the files whose changes are all in another file. */
  static List<ChangeFile> covered(List<ChangeFile> files) {
    List<ChangeFile> covered = new ArrayList<>();
    long end = Long.MIN_VALUE;
    for (ChangeFile file : sorted(files)) {
      if (file.span().to() <= end) {
        covered.add(file);
      }
      end = Math.max(end, file.span().to());
    }
    return covered;
  }

  /** Of files with the same start, the longest is the first. */
  private static List<ChangeFile> sorted(List<ChangeFile> files) {
    return files.stream()
        .sorted(Comparator.comparingLong((ChangeFile file) -> file.span().from())
            .thenComparing(file -> file.span().to(), Comparator.reverseOrder()))
        .toList();
  }
}

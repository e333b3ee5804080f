package io.quorate.datamove.archive;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides which small files of changes to merge into a larger one. Files grow in steps, so that
 * each change is rewritten at most a few times, and fewer than 100 small files remain next to each
 * other. Pure.
 */
final class MergePlan {
  /** Files of this size are not merged any more. */
  static final long LARGE_BYTES = 64L << 20;

  private static final long GROWTH = 32;

  /** Number of files that are merged at the first step; each further step needs as many more. */
  static final int FILES = 32;

  private MergePlan() {}

  /**
   * Returns adjacent files to merge; none if there are not enough small ones.
   *
   * @param files without overlap, in the order of their revisions
   */
  static List<ChangeFile> next(List<ChangeFile> files) {
    int count = FILES;
    for (long small = LARGE_BYTES / GROWTH / GROWTH; small <= LARGE_BYTES; small *= GROWTH) {
      List<ChangeFile> run = new ArrayList<>();
      for (ChangeFile file : files) {
        boolean adjacent =
            run.isEmpty() || run.get(run.size() - 1).span().to() == file.span().from();
        if (file.bytes() >= small || !adjacent) {
          run.clear();
        }
        if (file.bytes() < small) {
          run.add(file);
        }
        if (run.size() == count) {
          return untilLarge(run);
        }
      }
      count += FILES;
    }
    return List.of();
  }

  private static List<ChangeFile> untilLarge(List<ChangeFile> run) {
    long bytes = 0;
    for (int i = 0; i < run.size(); i++) {
      bytes += run.get(i).bytes();
      if (bytes >= LARGE_BYTES) {
        return run.subList(0, i + 1);
      }
    }
    return run;
  }
}

package io.quorate.store.placement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The time that all processes have spent on the processors which this process may use, in Linux's
 * ticks since the boot.
 */
record ProcessorTimes(int processors, long idle, long total) {

  private static final String ALLOWED = "Cpus_allowed_list:";

  // Columns of /proc/stat. Those after the stolen time repeat parts of earlier ones.
  private static final int IDLE = 4;
  private static final int IO_WAIT = 5;
  private static final int STOLEN = 8;

  /**
   * Reads the times; empty if the system does not report them.
   *
   * @param root of the file system
   */
  static Optional<ProcessorTimes> read(Path root) {
    try {
      BitSet allowed = allowed(root);
      int processors = 0;
      long idle = 0;
      long total = 0;
      for (String line : Files.readAllLines(root.resolve("proc/stat"))) {
        String[] columns = line.split(" +", STOLEN + 2);
        if (columns.length > STOLEN
            && columns[0].matches("cpu[0-9]+")
            && allowed.get(Integer.parseInt(columns[0].substring("cpu".length())))) {
          processors++;
          idle += Long.parseLong(columns[IDLE]) + Long.parseLong(columns[IO_WAIT]);
          total +=
              Arrays.stream(columns, 1, STOLEN + 1).mapToLong(Long::parseLong).sum();
        }
      }
      return total == 0
          ? Optional.empty()
          : Optional.of(new ProcessorTimes(processors, idle, total));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static BitSet allowed(Path root) throws IOException {
    BitSet allowed = new BitSet();
    for (String line : Files.readAllLines(root.resolve("proc/self/status"))) {
      if (line.startsWith(ALLOWED)) {
        for (String range : line.substring(ALLOWED.length()).trim().split(",", -1)) {
          String[] ends = range.split("-", -1);
          allowed.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
      }
    }
    return allowed;
  }

  /** Returns the mean number of idle processors; empty if the times are not comparable. */
  OptionalDouble idleSince(ProcessorTimes earlier) {
    return processors != earlier.processors || total <= earlier.total
        ? OptionalDouble.empty()
        : OptionalDouble.of(
            (double) processors * Math.max(0, idle - earlier.idle) / (total - earlier.total));
  }
}

package io.quorate.store.placement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads how long Linux has stopped this process because its control group had used up its processor
 * quota. Thread-safe.
 *
 * @param root of the file system
 */
record ProcessorQuota(Path root) {
  /** Returns the total time in nanoseconds; empty if the system does not say. */
  OptionalLong throttledNanos() {
    try {
      Optional<Path> file = statistics();
      if (file.isEmpty()) {
        return OptionalLong.empty();
      }
      for (String line : Files.readAllLines(file.get())) {
        String[] words = line.split(" ", -1);
        if (words.length == 2 && words[0].matches("throttled_(time|usec)")) {
          return OptionalLong.of(Long.parseLong(words[1]) * (words[0].endsWith("usec") ? 1000 : 1));
        }
      }
      return OptionalLong.empty();
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** Looks the group up each time, since a running process can be moved to another one. */
  private Optional<Path> statistics() throws IOException {
    Path groups = root.resolve("sys/fs/cgroup");
    Optional<Path> unified = Optional.empty();
    for (String line : Files.readAllLines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && ("," + fields[1] + ",").contains(",cpu,")) {
        return Optional.of(statistics(groups.resolve("cpu"), fields[2]));
      }
      if (fields.length == 3 && fields[1].isEmpty()) {
        unified = Optional.of(statistics(groups, fields[2]));
      }
    }
    return unified;
  }

  /** In a container the path may be that of the host: then the own group is mounted at the top. */
  private static Path statistics(Path mount, String group) {
    Path own = Path.of(mount.toString(), group, "cpu.stat");
    return Files.exists(own) ? own : mount.resolve("cpu.stat");
  }
}

package io.quorate.admission;

import io.quorate.api.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Reads the processor quota of this process's control group, and how often it was used up.
 * Thread-safe.
 *
 * @param root of the file system
 * @hidden
 */
@Internal
public record ProcessorQuota(Path root) {

  private static final String GROUPS = "sys/fs/cgroup";

  /** Returns the lowest quota of the group and its parents, in processors; empty without one. */
  public OptionalDouble processors() {
    try {
      List<OptionalDouble> quotas = new ArrayList<>();
      for (Path group : groups()) {
        quotas.add(processors(group));
      }
      return quotas.stream().flatMapToDouble(OptionalDouble::stream).min();
    } catch (IOException | NumberFormatException e) {
      return OptionalDouble.empty();
    }
  }

  /** Returns the group of this process and those of its parents that it can see. */
  private List<Path> groups() throws IOException {
    List<Path> groups = new ArrayList<>();
    for (Path group = statistics().map(Path::getParent).orElse(null);
        group != null && group.startsWith(root.resolve(GROUPS));
        group = group.getParent()) {
      groups.add(group);
    }
    return groups;
  }

  /** Returns the two values in microseconds; none if the group has no such files. */
  private static List<String> quotaAndPeriod(Path group) throws IOException {
    List<String> quotaAndPeriod = new ArrayList<>();
    for (String name : List.of("cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us")) {
      if (Files.exists(group.resolve(name))) {
        quotaAndPeriod.addAll(
            List.of(Files.readString(group.resolve(name)).trim().split(" ", -1)));
      }
    }
    return quotaAndPeriod;
  }

  private static OptionalDouble processors(Path group) throws IOException {
    List<String> quotaAndPeriod = quotaAndPeriod(group);
    // No quota is written as "max" or as -1.
    return quotaAndPeriod.size() == 2 && quotaAndPeriod.get(0).matches("[1-9][0-9]*")
        ? OptionalDouble.of(
            Double.parseDouble(quotaAndPeriod.get(0)) / Double.parseDouble(quotaAndPeriod.get(1)))
        : OptionalDouble.empty();
  }

  /**
   * The periods in which a group has used up its quota.
   *
   * @param periods their number so far
   * @param periodSeconds the present length of one
   */
  public record Throttling(long periods, double periodSeconds) {
    /** Returns the length of the periods that were added since the earlier value. */
    public double secondsSince(Throttling earlier) {
      return Math.max(0, periods - earlier.periods) * periodSeconds;
    }
  }

  /**
   * Returns the throttling of the group and its parents, as far as the system reports it. Linux
   * counts a period only in the group whose quota has stopped the process.
   */
  public Map<Path, Throttling> throttlingByGroup() {
    try {
      Map<Path, Throttling> byGroup = new HashMap<>();
      for (Path group : groups()) {
        throttling(group).ifPresent(periods -> byGroup.put(group, periods));
      }
      return Map.copyOf(byGroup);
    } catch (IOException | NumberFormatException e) {
      return Map.of();
    }
  }

  private static Optional<Throttling> throttling(Path group) throws IOException {
    List<String> quotaAndPeriod = quotaAndPeriod(group);
    if (quotaAndPeriod.size() == 2) {
      for (String line : Files.readAllLines(group.resolve("cpu.stat"))) {
        String[] words = line.split(" ", -1);
        if (words.length == 2 && words[0].equals("nr_throttled")) {
          return Optional.of(new Throttling(
              Long.parseLong(words[1]), Long.parseLong(quotaAndPeriod.get(1)) / 1e6));
        }
      }
    }
    return Optional.empty();
  }

  /** Looks the group up each time, since a running process can be moved to another one. */
  private Optional<Path> statistics() throws IOException {
    Path groups = root.resolve(GROUPS);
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

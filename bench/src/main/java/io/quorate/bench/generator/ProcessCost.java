package io.quorate.bench.generator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * CPU time and memory of a set of processes, read from /proc. Zero on systems other than Linux.
 *
 * @param cpuMillis total user and system time
 * @param residentBytes total resident memory
 * @param writtenBytes total size of the writes that reach the disk
 */
public record ProcessCost(long cpuMillis, long residentBytes, long writtenBytes) {
  public ProcessCost(long cpuMillis, long residentBytes) {
    this(cpuMillis, residentBytes, 0);
  }
  /** USER_HZ, which is 100 for every program on Linux. */
  private static final int TICK_MILLIS = 10;

  private static final int PAGE_BYTES = 4096;
  private static final String WRITTEN = "write_bytes: ";

  public static ProcessCost ofThisProcess() {
    return of(List.of(ProcessHandle.current().pid()));
  }

  /** Reads the counters of the processes. A process that has ended counts as zero. */
  public static ProcessCost of(List<Long> pids) {
    long cpu = 0;
    long resident = 0;
    long written = 0;
    for (long pid : pids) {
      Path folder = Path.of("/proc", Long.toString(pid));
      try {
        String stat = Files.readString(folder.resolve("stat"));
        // The name in the second field may contain spaces, so count from the last parenthesis
        // (proc(5)).
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        cpu += (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * TICK_MILLIS;
        resident += Long.parseLong(Files.readString(folder.resolve("statm")).split(" ", -1)[1])
            * PAGE_BYTES;
        written += Files.readAllLines(folder.resolve("io")).stream()
            .filter(line -> line.startsWith(WRITTEN))
            .mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length())))
            .sum();
      } catch (IOException missing) {
        // The process has ended.
      }
    }
    return new ProcessCost(cpu, resident, written);
  }

  /** Returns the CPU time and the writes since an earlier reading, and the current memory. */
  public ProcessCost since(ProcessCost earlier) {
    return new ProcessCost(
        cpuMillis - earlier.cpuMillis, residentBytes, writtenBytes - earlier.writtenBytes);
  }
}

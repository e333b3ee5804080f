package io.quorate.peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** Total resource usage of some processes, from /proc. */
public record ProcessUsage(double cpuMillis, double rssMb, long threads, long writtenBytes) {
  /** Linux reports times to user space in hundredths of a second, whatever its internal tick is. */
  private static final double MILLIS_PER_TICK = 10;

  /** Returns the sum over these processes. Fails if one of them has exited. */
  public static ProcessUsage of(Collection<Long> pids) {
    double cpuMillis = 0;
    double rssMb = 0;
    long threads = 0;
    long writtenBytes = 0;
    for (long pid : pids) {
      cpuMillis += cpuMillis(pid);
      rssMb += field(pid, "status", "VmRSS:") / 1024.0;
      threads += field(pid, "status", "Threads:");
      writtenBytes += field(pid, "io", "write_bytes:");
    }
    return new ProcessUsage(cpuMillis, rssMb, threads, writtenBytes);
  }

  /** Returns the usage of this process. */
  public static ProcessUsage ofThisProcess() {
    return of(List.of(ProcessHandle.current().pid()));
  }

  private static double cpuMillis(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // The name in parentheses may contain spaces. utime and stime are the 12th and 13th field
      // after it (proc(5)).
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MILLIS_PER_TICK;
    } catch (IOException e) {
      throw new UncheckedIOException("process " + pid, e);
    }
  }

  private static long field(long pid, String file, String field) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), file))) {
        if (line.startsWith(field)) {
          return Long.parseLong(line.substring(field.length()).replace("kB", "").trim());
        }
      }
      throw new IllegalStateException("process " + pid + " has no " + field + " (a zombie?)");
    } catch (IOException e) {
      throw new UncheckedIOException("process " + pid, e);
    }
  }
}

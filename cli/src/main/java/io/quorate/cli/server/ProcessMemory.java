package io.quorate.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.memory.MemoryBudget;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the memory of the machine and of this JVM. Thread-safe. */
public final class ProcessMemory {
  /**
   * System property in MiB, set by the launcher. It also considers the limits of enclosing control
   * groups, which not every JDK does.
   */
  private static final String MACHINE = "quorate.machine.memory";

  private static final Logger LOG = LoggerFactory.getLogger(ProcessMemory.class);
  private static final long MB = 1 << 20;

  /** The JVM rounds its heap up to a multiple of this. */
  private static final long HEAP_ALIGNMENT = 2 * MB;

  private ProcessMemory() {}

  /** Returns the memory of the machine, or of the container if that is less. */
  public static long machineBytes() {
    long found = Long.getLong(MACHINE, 0) * MB;
    return found > 0
        ? found
        : ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  /**
   * Returns the maximum heap size. {@link Runtime#maxMemory} omits the part that the garbage
   * collector reserves.
   */
  public static long heapBytes() {
    return option("MaxHeapSize");
  }

  private static long directBytes() {
    long bytes = option("MaxDirectMemorySize");
    return bytes > 0 ? bytes : heapBytes();
  }

  private static long option(String name) {
    return Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .getVMOption(name)
        .getValue());
  }

  /**
   * Returns the database configuration of this process, and logs how its memory is divided.
   *
   * @param databases number of databases in the process
   */
  public static RaftDatabaseConfig database(MemoryBudget budget, int databases) {
    RaftDatabaseConfig each = RaftDatabaseConfig.within(
        budget, Runtime.getRuntime().availableProcessors(), openFilesMax() / databases);
    long heap = heapBytes();
    long direct = directBytes();
    LOG.info(
        "memory divided: total={}MiB heap={}MiB direct={}MiB block-cache={}MiB write-buffers={}MiB other={}MiB"
            + " databases={} open-files={} background-jobs={}",
        budget.total() / MB,
        heap / MB,
        direct / MB,
        each.blockCacheBytes() / MB,
        each.writeBufferBytes() / MB,
        budget.overhead() / MB,
        databases,
        each.openFiles(),
        each.backgroundJobs());
    warnIfExceeded(budget, databases * (each.blockCacheBytes() + each.writeBufferBytes()));
    return each;
  }

  /** Logs how the memory of a process without a database is divided. */
  static void withoutDatabase(MemoryBudget budget) {
    LOG.info(
        "memory divided: total={}MiB heap={}MiB direct={}MiB other={}MiB",
        budget.total() / MB,
        heapBytes() / MB,
        directBytes() / MB,
        budget.overhead() / MB);
    warnIfExceeded(budget, 0);
  }

  private static void warnIfExceeded(MemoryBudget budget, long databaseBytes) {
    long sum = heapBytes() + directBytes() + budget.overhead() + databaseBytes;
    if (sum >= budget.total() + HEAP_ALIGNMENT) {
      LOG.warn(
          "JVM options exceed the memory budget, raise --memory or lower the heap: total={}MiB sum={}MiB",
          budget.total() / MB,
          sum / MB);
    }
  }

  /** Returns half of the file descriptor limit. The other half is for connections. */
  private static long openFilesMax() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount() / 2
        : Integer.MAX_VALUE;
  }
}

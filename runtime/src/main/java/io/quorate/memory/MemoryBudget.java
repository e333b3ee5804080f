package io.quorate.memory;

/**
 * Divides the memory of one process. Deterministic: the same total always gives the same parts.
 *
 * <p>The launcher {@code quorate} must know the sizes of heap and direct buffers before the JVM
 * starts. Its function {@code split_memory} implements the same rule, and a test compares the two.
 *
 * @param total bytes of the process, the sum of all parts
 * @param overhead for code, classes, thread stacks and allocator fragmentation
 * @param heap maximum Java heap
 * @param direct maximum size of all direct buffers, which connections use for reads and writes
 * @param writeBuffers unflushed write buffers of one RocksDB
 * @param blockCache block cache of one RocksDB, without its write buffers
 */
public record MemoryBudget(
    long total, long overhead, long heap, long direct, long writeBuffers, long blockCache) {
  private static final long MB = 1 << 20;

  /**
   * Garbage collection of a larger heap could pause a store for longer than an election timeout.
   */
  private static final long HEAP_MAX = 4096;

  private static final long FILES_MIN = 512;
  private static final int JOBS_MIN = 2;
  private static final int JOBS_MAX = 32;
  private static final long JOB_BYTES = 256 * MB;
  private static final long NEWEST_VERSIONS_MAX = 256 * MB;
  private static final long APPLY_MAX = 8 * MB;
  private static final long INDEX_CACHE_MAX = 32 * MB;

  /** Size of the locks of the SDK's largest transaction. */
  public static final long LARGEST_TRANSACTION = 16 * MB;

  /** Part of the heap that a store uses without load. */
  public static final long HEAP_BASE = 28 * MB;

  /** The type of process. All values are in MiB. */
  public enum Role {
    STORE(384, 704, 2),
    PLACEMENT_DRIVER(256, 384, 8),
    GATEWAY(192, 384, 8),
    /** Three stores and a placement driver in one JVM. */
    LOCAL_CLUSTER(768, 1792, 4);

    private final long least;
    private final long usual;
    private final long divisor;

    Role(long least, long usual, long divisor) {
      this.least = least;
      this.usual = usual;
      this.divisor = divisor;
    }

    /** Returns the minimum total for this type of process. */
    public long leastBytes() {
      return least * MB;
    }

    /**
     * Returns the total of a process without a configured one. It is a share of the machine's
     * memory. It is raised to what a small cluster needs if this fits into three quarters of the
     * machine's memory.
     *
     * @param machine bytes of the machine or container
     */
    public long defaultBytes(long machine) {
      return Math.max(least, share(machine / MB, divisor, usual)) * MB;
    }
  }

  /** Divides the total of a store. */
  public static MemoryBudget ofStore(long total) {
    long all = checked(Role.STORE, total);
    long overhead = 160 + all / 32;
    long rest = all - overhead;
    long heap = Math.min(rest * 7 / 16, HEAP_MAX);
    long direct = Math.min(rest / 4, 1024);
    // Larger buffers flush and compact less often, but a restart after a crash replays as much.
    long writes = Math.max(Math.min(rest * 3 / 16, 256), Math.min(rest / 64, 1024));
    return ofMebibytes(all, overhead, heap, direct, writes, rest - heap - direct - writes);
  }

  /**
   * Divides the total of a placement driver. Its state is in the heap, and its database is small.
   */
  public static MemoryBudget ofPlacementDriver(long total) {
    long all = checked(Role.PLACEMENT_DRIVER, total);
    long overhead = 128 + all / 32;
    long rest = all - overhead;
    long direct = Math.min(rest / 4, 256);
    long writes = Math.min(rest / 8, 64);
    long cache = Math.min(rest / 16, 32);
    long heap = Math.min(rest - direct - writes - cache, HEAP_MAX);
    return ofMebibytes(all, overhead, heap, direct, writes, cache);
  }

  /** Divides the total of a gateway. It has no database. */
  public static MemoryBudget ofGateway(long total) {
    long all = checked(Role.GATEWAY, total);
    long overhead = 96 + all / 32;
    long rest = all - overhead;
    long direct = Math.min(rest / 3, 1024);
    return ofMebibytes(all, overhead, Math.min(rest - direct, HEAP_MAX), direct, 0, 0);
  }

  /**
   * Divides the total of a JVM that runs a whole cluster.
   *
   * @param stores number of stores that share the database memory
   */
  public static MemoryBudget ofLocalCluster(long total, int stores) {
    long all = checked(Role.LOCAL_CLUSTER, total);
    long overhead = 192 + all / 32;
    long rest = all - overhead;
    long heap = Math.min(rest * 9 / 16, 2 * HEAP_MAX);
    long direct = Math.min(rest * 3 / 16, 1024);
    long database = Math.max(8, rest / 4 / stores);
    long writes = Math.min(database * 5 / 8, 256);
    return ofMebibytes(all, overhead, heap, direct, writes, database - writes);
  }

  /**
   * Returns the total of each process in a local cluster without a configured one. All processes
   * together use at most a quarter of the machine's memory. This is raised to what small clusters
   * need if it fits into three quarters. Each process receives at least its minimum.
   *
   * @param machine bytes of the machine or container
   */
  public static long ofOneAmong(Role role, int stores, int placementDrivers, long machine) {
    long usual = stores * Role.STORE.usual + placementDrivers * Role.PLACEMENT_DRIVER.usual;
    long together = share(machine / MB, Role.LOCAL_CLUSTER.divisor, usual);
    return Math.max(role.least, together * role.usual / usual) * MB;
  }

  private static long share(long machine, long divisor, long usual) {
    return Math.max(machine / divisor, Math.min(usual, machine * 3 / 4));
  }

  private static long checked(Role role, long total) {
    if (total < role.leastBytes()) {
      throw new IllegalArgumentException("memory of " + total / MB + " MiB is too small: "
          + "this process needs at least " + role.least + " MiB; raise --memory");
    }
    return total / MB;
  }

  private static MemoryBudget ofMebibytes(
      long total, long overhead, long heap, long direct, long writes, long cache) {
    return new MemoryBudget(
        total * MB, overhead * MB, heap * MB, direct * MB, writes * MB, cache * MB);
  }

  /**
   * Returns how many table files one RocksDB keeps open. Each open file uses some ten KiB outside
   * the cache.
   */
  public int openFiles() {
    return (int) Math.min(Integer.MAX_VALUE, Math.max(FILES_MIN, total / MB));
  }

  /**
   * Returns how many flushes and compactions one RocksDB runs in parallel. Each needs its own
   * buffers and a processor.
   */
  public int backgroundJobs(int processors) {
    long affordable = Math.min(processors / 2, total / JOB_BYTES);
    return (int) Math.max(JOBS_MIN, Math.min(JOBS_MAX, affordable));
  }

  /**
   * Returns the part of a heap that requests may use: arguments, responses under construction and
   * events for watchers. Together with Raft, the cache of newest versions and what a store always
   * needs, it fits into the old generation. Otherwise the JVM would collect the whole heap again
   * and again under load. All parts together fit into the heap.
   */
  public static long requestBytes(long heap) {
    return shared(heap) / 3;
  }

  /**
   * Returns the part of a heap for the cache of newest versions. It is the idle part of
   * {@link #stateBytes}.
   */
  public static long newestVersionBytes(long heap) {
    return Math.min(shared(heap) / 8, NEWEST_VERSIONS_MAX);
  }

  /** Returns the part of a heap that watches, leases and locks share. */
  public static long stateBytes(long heap) {
    // The least heap is divided completely. Larger ones have a remainder, which makes up for a part
    // of the survivor space that the JVM does not count as heap.
    long remainder = Math.max(0, shared(heap) - 64 * MB) / 32;
    return shared(heap) / 8 * 3 + Math.min(remainder, 3 * MB);
  }

  /**
   * Returns the size of all locks from which only the oldest transaction and small ones get more.
   */
  public static long lockBytes(long heap) {
    return Math.max(LARGEST_TRANSACTION, shared(heap) / 8);
  }

  /**
   * Returns the part of a heap for the keys that expire next. The counts of keys have as much. Both
   * can be read again.
   */
  public static long indexCacheBytes(long heap) {
    return Math.min(shared(heap) / 32, INDEX_CACHE_MAX);
  }

  /**
   * Returns the size at which an apply thread writes what it has evaluated. With its records and
   * results it holds a few times as much.
   */
  public static long applyBytes(long heap) {
    return Math.max(MB, Math.min(shared(heap) / 100, APPLY_MAX));
  }

  /**
   * Returns the memory for Raft: three eighths of it for log entries that are not applied yet,
   * three eighths for messages that wait for other stores, and a quarter for records that wait for
   * the disk.
   *
   * @param requestBytes memory for requests
   */
  public static long raftBytes(long requestBytes) {
    return requestBytes / 2;
  }

  /** What remains of a heap for parts that grow with the load. */
  private static long shared(long heap) {
    return Math.max(0, heap - HEAP_BASE);
  }
}

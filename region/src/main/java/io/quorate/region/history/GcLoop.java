package io.quorate.region.history;

import io.quorate.admission.BackgroundBudget;
import io.quorate.admission.BackgroundPacer;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.concurrent.TokenBucket;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.CountingQueue;
import io.quorate.region.storage.GcPass;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Removes old versions from a store's regions. Proposes GC safe points for the regions led here,
 * deletes versions below them, and compacts files. All regions take turns at a limited rate, which
 * rises with the rate of writes. Also builds the index of newest versions, and counts replicas
 * without counters.
 *
 * <p>Runs on a thread of its own; target and progress are thread-safe.
 */
public final class GcLoop implements AutoCloseable {

  /**
   * Factor by which the tick is longer while there is nothing to remove, so that an idle store
   * needs almost no processor time.
   */
  private static final int IDLE_TICK_FACTOR = 5;

  /**
   * An idle store checks about so many replicas per tick, by skipping ticks. A new target ends that
   * at once.
   */
  private static final int IDLE_REPLICAS_PER_TICK = 50;

  /**
   * Time after which a tick begins no further round of steps. Records with long keys are slow, and
   * new regions cannot split until this thread has counted them.
   */
  private static final long MAX_TICK_NANOS = 1_000_000_000;

  /** Garbage of a region that is not worth a compaction even on a full disk. */
  private static final int LITTLE_BYTES = 1 << 20;

  private static final int LITTLE_VERSIONS = 1_000;

  /** Compacts the files of regions on a thread of its own, one at a time. */
  public interface Compactor {
    /** Starts a compaction unless one is in progress. Returns whether it was started. */
    boolean begin(RegionDescriptor region);

    /** Returns whether the disk is so full that a little garbage is worth a compaction. */
    default boolean isShortOfSpace() {
      return false;
    }
  }

  /**
   * State of a replica without removable versions. It is checked again when one of the values has
   * changed.
   */
  private record Seen(long gcSafePoint, long epochVersion, long dataMark) {
    static Seen of(GcReplica region) {
      return new Seen(
          region.gcSafePoint(), region.descriptor().epoch().version(), region.dataMark());
    }
  }

  /** The versions that were removed since the last compaction of a region's files. */
  private record Garbage(long versions, long bytes) {
    Garbage and(Garbage more) {
      return new Garbage(versions + more.versions, bytes + more.bytes);
    }
  }

  private final GcLimits limits;
  private final Supplier<Collection<? extends GcReplica>> regions;
  private final Compactor compactor;
  private final BackgroundBudget budget;
  private final Optional<CountingQueue> counting;
  private final TokenBucket proposals;
  private final TaskScheduler thread;
  private final AtomicLong target = new AtomicLong();
  private volatile GcProgress progress = GcProgress.NONE;
  private volatile boolean closing;
  private volatile Map<Integer, Long> namespaceTargets = Map.of();
  private volatile Map<Integer, Long> namespacesSettled = Map.of();

  // Used only on the thread.
  private final Map<RegionId, Seen> clean = new HashMap<>();
  private final Map<RegionId, GcPass> passes = new HashMap<>();
  private final Map<RegionId, Garbage> garbage = new HashMap<>();
  private final Set<RegionId> toRewrite = new LinkedHashSet<>();
  private final Set<RegionId> served = new HashSet<>();
  private final Set<RegionId> proposed = new HashSet<>();
  private final IndexingQueue indexing = new IndexingQueue(toRewrite::add);
  private boolean indexes;
  private boolean counts;
  private int skippedTicks;
  private long written;
  private long removed;
  private double records;

  public GcLoop(
      GcLimits limits, Supplier<Collection<? extends GcReplica>> regions, Compactor compactor) {
    this(limits, regions, compactor, new BackgroundBudget(), Optional.empty());
  }

  /**
   * Creates a loop that also runs the store's counting.
   *
   * @param budget shared with the other background work of the store
   */
  public GcLoop(
      GcLimits limits,
      Supplier<Collection<? extends GcReplica>> regions,
      Compactor compactor,
      BackgroundBudget budget,
      Optional<CountingQueue> counting) {
    this.counting = counting;
    this.budget = budget;
    this.proposals = new TokenBucket(limits.floorsPerSecond(), limits.floorsPerSecond());
    this.limits = limits;
    this.regions = regions;
    this.compactor = compactor;
    this.thread = new TaskScheduler("region-history");
  }

  public void start() {
    thread
        .task("garbage collection", this::tickUnlessIdle)
        .every(() -> limits.tick().multipliedBy(isIdle() ? IDLE_TICK_FACTOR : 1));
  }

  /**
   * Sets PD's GC safe point; 0 if PD does not know it. The barrier of a restore can lower it, which
   * stops the regions where they are. Thread-safe.
   */
  public void target(long revision) {
    if (revision > 0) {
      target.set(revision);
    }
  }

  /**
   * Sets the GC safe points of the other namespaces than {@code default}. A missing one keeps all
   * versions. Thread-safe.
   */
  public void targets(Map<Integer, Long> byNamespace) {
    namespaceTargets = Map.copyOf(byNamespace);
  }

  /** Returns the {@link #targets} up to which everything is removed. Thread-safe. */
  public Map<Integer, Long> settledTargets() {
    return namespacesSettled;
  }

  /**
   * The unused region was split off {@code default}, and may still hold a part of its change index.
   */
  private static int namespace(GcReplica region) {
    KeyRange range = region.descriptor().range();
    return NamespaceKeys.isUnused(range) ? NamespaceKeys.DEFAULT : NamespaceKeys.of(range);
  }

  public GcProgress progress() {
    return progress;
  }

  private void tickUnlessIdle() {
    try {
      counts = counting.isPresent() && count(counting.get());
      if (!skipsTick()) {
        tick();
      }
    } catch (RuntimeException | LinkageError e) {
      // A pass that has failed begins again.
      passes.clear();
      throw e;
    }
  }

  /** Counts replicas for about one tick. Returns whether there were any. */
  private boolean count(CountingQueue queue) {
    long end = System.nanoTime() + limits.tick().toNanos();
    BackgroundPacer pacer = new BackgroundPacer(budget);
    try {
      return queue.run(() -> System.nanoTime() - end < 0, () -> {
        if (closing) {
          throw new CancellationException();
        }
        pacer.pauseIfDue();
      });
    } catch (CancellationException closed) {
      return false;
    }
  }

  private boolean isIdle() {
    return !indexes
        && !counts
        && toRewrite.isEmpty()
        && progress.settled() == target.get()
        && namespacesSettled.equals(namespaceTargets);
  }

  private boolean skipsTick() {
    boolean skips = isIdle()
        && progress.behind() == 0
        && progress.uncleaned() == 0
        && skippedTicks < clean.size() / IDLE_REPLICAS_PER_TICK;
    skippedTicks = skips ? skippedTicks + 1 : 0;
    return skips;
  }

  private void tick() {
    Map<Integer, Long> targets = new HashMap<>(namespaceTargets);
    targets.put(NamespaceKeys.DEFAULT, target.get());
    Collection<? extends GcReplica> all = regions.get();
    long writtenNow = all.stream().mapToLong(GcReplica::writtenVersions).sum();
    records = Math.min(records, 0) + limits.recordsPerTick(Math.max(0, writtenNow - written));
    written = writtenNow;
    forgetAllBut(all);
    long began = System.nanoTime();
    indexes = indexing.tick(all);
    if (indexes) {
      pauseAfterStep(began);
    }
    proposeGcSafePoints(all, targets);
    long end = System.nanoTime() + MAX_TICK_NANOS;
    boolean worked = true;
    while (records > 0 && worked && !closing && System.nanoTime() - end < 0) {
      worked = false;
      for (GcReplica region : all) {
        if (records > 0 && !closing && served.add(region.descriptor().id())) {
          worked |= serve(region);
        }
      }
      if (records > 0) {
        served.clear();
      }
    }
    rewriteNext(all);
    report(all, targets);
  }

  private void forgetAllBut(Collection<? extends GcReplica> all) {
    List<RegionId> ids = all.stream().map(region -> region.descriptor().id()).toList();
    Set<RegionId> here = new HashSet<>(ids);
    clean.keySet().retainAll(here);
    passes.keySet().retainAll(here);
    garbage.keySet().retainAll(here);
    toRewrite.retainAll(here);
    if (served.containsAll(here)) {
      served.clear();
    }
  }

  /** No region has a second turn before all have had one, however often the targets rise. */
  private void proposeGcSafePoints(
      Collection<? extends GcReplica> all, Map<Integer, Long> targets) {
    long now = System.nanoTime();
    for (GcReplica region : all) {
      if (proposals.available(now) < 1) {
        return;
      }
      long to = targets.getOrDefault(namespace(region), 0L);
      if (region.isBehind(to)
          && region.leading()
          && proposed.add(region.descriptor().id())) {
        proposals.take(1, now);
        region.advanceGcSafePoint(to);
      }
    }
    proposed.clear();
  }

  /** Runs one step of a region's pass. Returns whether there was something to do. */
  private boolean serve(GcReplica region) {
    RegionId id = region.descriptor().id();
    GcPass pass = passes.get(id);
    if (pass == null) {
      Seen now = Seen.of(region);
      if (now.equals(clean.get(id))) {
        return false;
      }
      Optional<GcPass> started = region.clean();
      if (started.isEmpty()) {
        if (!region.waitsForParts()) {
          clean.put(id, now);
        }
        return false;
      }
      pass = started.get();
      passes.put(id, pass);
    }
    long visited = pass.looked();
    long gone = pass.removed();
    long goneBytes = pass.removedBytes();
    long began = System.nanoTime();
    boolean over = pass.step(budget.stepSize(limits.recordsPerStep(), began));
    pauseAfterStep(began);
    // A step without results still costs a seek.
    records -= Math.max(1, pass.looked() - visited);
    removed += pass.removed() - gone;
    Garbage since = garbage.merge(
        id, new Garbage(pass.removed() - gone, pass.removedBytes() - goneBytes), Garbage::and);
    if (over) {
      passes.remove(id);
      if (pass.removed() > 0 && isWorthRewriting(region, since, pass)) {
        toRewrite.add(id);
      }
    }
    return true;
  }

  private void pauseAfterStep(long began) {
    long now = System.nanoTime();
    LockSupport.parkNanos(budget.pauseAfter(now - began, now));
  }

  private boolean isWorthRewriting(GcReplica region, Garbage since, GcPass pass) {
    long versionsLeft = region.approximateVersions();
    long bytesLeft = region.approximateBytes();
    if (!limits.isWorthRewriting(since.versions(), since.bytes(), versionsLeft, bytesLeft)) {
      return false;
    }
    // With many writes, RocksDB drops most of the garbage by itself. Asking it costs more than the
    // counters do.
    long inFiles = Math.min(since.versions(), pass.removedInFiles());
    long bytesInFiles = Math.round((double) since.bytes() * inFiles / since.versions());
    return limits.isWorthRewriting(inFiles, bytesInFiles, versionsLeft, bytesLeft);
  }

  /** Starts a compaction for the region that has waited longest. */
  private void rewriteNext(Collection<? extends GcReplica> all) {
    if (compactor.isShortOfSpace()) {
      garbage.forEach((id, since) -> {
        if (!passes.containsKey(id)
            && (since.bytes() >= LITTLE_BYTES || since.versions() >= LITTLE_VERSIONS)) {
          toRewrite.add(id);
        }
      });
    }
    toRewrite.stream()
        .findFirst()
        .flatMap(id ->
            all.stream().filter(region -> region.descriptor().id().equals(id)).findFirst())
        .map(GcReplica::descriptor)
        .filter(compactor::begin)
        .ifPresent(begun -> {
          toRewrite.remove(begun.id());
          garbage.remove(begun.id());
        });
  }

  private void report(Collection<? extends GcReplica> all, Map<Integer, Long> targets) {
    Map<Integer, Long> reached = new HashMap<>(targets);
    int behind = 0;
    int uncleaned = 0;
    long smallest = 0;
    long smallestRegion = 0;
    for (GcReplica region : all) {
      int namespace = namespace(region);
      if (region.isBehind(targets.getOrDefault(namespace, 0L))) {
        reached.remove(namespace);
        behind++;
        if (smallestRegion == 0 || region.gcSafePoint() < smallest) {
          smallest = region.gcSafePoint();
          smallestRegion = region.descriptor().id().value();
        }
      }
      if (!Seen.of(region).equals(clean.get(region.descriptor().id()))) {
        reached.remove(namespace);
        uncleaned++;
      }
    }
    long settled = reached.getOrDefault(
        NamespaceKeys.DEFAULT,
        Math.min(progress.settled(), targets.getOrDefault(NamespaceKeys.DEFAULT, 0L)));
    namespacesSettled.forEach(
        (id, before) -> reached.putIfAbsent(id, Math.min(before, targets.getOrDefault(id, 0L))));
    reached.keySet().retainAll(namespaceTargets.keySet());
    namespacesSettled = reached;
    progress = new GcProgress(settled, behind, uncleaned, smallest, smallestRegion, removed);
  }

  /** Stops after the current step. The database is not used any more when the method returns. */
  @Override
  public void close() {
    closing = true;
    thread.close();
  }
}

package io.quorate.region.consistency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.raft.LogException;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.VerifyChecksum;
import io.quorate.region.storage.RegionChecksum;
import io.quorate.region.storage.RegionStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes checksums of one replica's data and compares them with the leader's. Called by the apply
 * thread. Computes on the store's threads for checks. Reads are thread-safe.
 */
public final class ConsistencyChecker {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyChecker.class);

  /**
   * Result of a comparison.
   *
   * @param sum checksum of this replica
   * @param equal whether the leader has the same checksum
   * @param atMillis wall clock time of the comparison, for display only
   */
  public record Verdict(RegionChecksum.Sum sum, boolean equal, long atMillis) {
    /** Returns whether this comparison used the leader's given checksum and found no difference. */
    public boolean agrees(RegionChecksum.Sum leaders) {
      return equal && sum.equals(leaders);
    }
  }

  /**
   * What this replica reports about a check.
   *
   * @param index index of the log entry at which the checksum was requested
   * @param failure the difference from the leader, or why the data cannot be read; empty if the
   *     checksums are equal
   */
  public record Result(long index, String failure) {}

  private final RegionStore store;
  private final Executor threads;
  private final Consumer<String> onCorruption;
  private final Set<RegionChecksum> running = ConcurrentHashMap.newKeySet();

  // Only the newest checksum is kept. A comparison that arrives after the next request is too late.
  @GuardedBy("this")
  private long newest;

  @GuardedBy("this")
  private CompletableFuture<RegionChecksum.Sum> sum = new CompletableFuture<>();

  @GuardedBy("this")
  private @Nullable Verdict last;

  @GuardedBy("this")
  private @Nullable Result reported;

  @GuardedBy("this")
  private @Nullable String corruption;

  /**
   * What the newest check has found in the index or the counters; empty if nothing. The replica
   * does not stop: its versions are intact.
   */
  @GuardedBy("this")
  private String indexFault = "";

  /**
   * The writes that repair the index are counted by its wrong entries. That is no further fault.
   */
  @GuardedBy("this")
  private boolean indexWasWrong;

  public ConsistencyChecker(RegionStore store, Executor threads, Consumer<String> onCorruption) {
    this.store = store;
    this.threads = threads;
    this.onCorruption = onCorruption;
  }

  /**
   * Called on the apply thread before each batch. Throws an exception if the replica is corrupt, so
   * that nothing more is applied.
   */
  public synchronized void check() {
    if (corruption != null) {
      throw new CorruptDataException(corruption);
    }
  }

  /** Starts to compute the checksum of the state at the entry. */
  public void compute(long index, ComputeChecksum request) {
    CompletableFuture<RegionChecksum.Sum> result = new CompletableFuture<>();
    synchronized (this) {
      newest = index;
      sum = result;
    }
    @Nullable RegionChecksum[] begun = {null};
    // After a merge, the range contains data that this log does not describe.
    store.whileAlive(() -> begun[0] = store.sum(index, request));
    RegionChecksum inProgress = begun[0];
    if (inProgress == null) {
      result.completeExceptionally(new LogException(
          LogException.Kind.REFUSED, "the region was merged into its left neighbour"));
      return;
    }
    running.add(inProgress);
    try {
      threads.execute(() -> run(index, inProgress, result));
    } catch (RejectedExecutionException e) {
      running.remove(inProgress);
      inProgress.close();
      result.completeExceptionally(new LogException(
          LogException.Kind.BUSY, "no thread is available to compute the checksum"));
    }
  }

  private void run(
      long index, RegionChecksum inProgress, CompletableFuture<RegionChecksum.Sum> result) {
    try (inProgress) {
      RegionChecksum.Sum computed = inProgress.run();
      List<Bytes> unindexed = inProgress.wronglyIndexedKeys();
      Optional<String> miscounted = inProgress.wrongCounters();
      if (miscounted.isPresent()) {
        store.discardCounters();
      }
      recordFaults(unindexed, miscounted);
      result.complete(computed);
    } catch (CancellationException e) {
      result.completeExceptionally(
          new LogException(LogException.Kind.REFUSED, "the replica has stopped"));
    } catch (RuntimeException e) {
      // Catch all exceptions: without a checksum there is no comparison.
      LOG.error(
          "consistency check failed: region={} index={}", store.descriptor().id(), index, e);
      report(new Result(index, "replica data cannot be read: " + e.getMessage()));
      result.completeExceptionally(new LogException(LogException.Kind.REFUSED, String.valueOf(e)));
    } finally {
      running.remove(inProgress);
    }
  }

  /** Ends the computations, which can take minutes, without a result. Thread-safe. */
  public void cancel() {
    running.forEach(RegionChecksum::cancel);
  }

  private synchronized void recordFaults(List<Bytes> unindexed, Optional<String> miscounted) {
    if (!unindexed.isEmpty()) {
      indexFault = "the index of newest versions is wrong for "
          + (unindexed.size() == 1 ? "key " : "keys ")
          + unindexed.stream().map(Bytes::toString).collect(Collectors.joining(", "))
          + "; put each key again, delete it if it should not exist, and repeat the check";
    } else if (miscounted.isPresent() && !indexWasWrong) {
      indexFault = "the counters of keys and bytes were wrong (" + miscounted.get()
          + "); the replica is counted again, so repeat the check";
    } else {
      indexFault = "";
    }
    indexWasWrong = !unindexed.isEmpty();
  }

  /** Returns the checksum at the entry, when it is complete. */
  synchronized CompletableFuture<RegionChecksum.Sum> at(long index) {
    return index == newest
        ? sum
        : CompletableFuture.failedFuture(new LogException(
            LogException.Kind.REFUSED, "a newer checksum request replaced this one"));
  }

  static VerifyChecksum toVerify(RegionChecksum.Sum sum) {
    return new VerifyChecksum(sum.index(), sum.sum(), sum.count());
  }

  /**
   * Compares the checksums when the local one is complete. Has no effect if the store was restarted
   * since the computation started.
   */
  public void verify(VerifyChecksum expected) {
    Futures.ignore(at(expected.index()).thenAccept(own -> compare(own, expected)));
  }

  private void compare(RegionChecksum.Sum own, VerifyChecksum expected) {
    boolean equal = own.sum() == expected.sum() && own.count() == expected.count();
    String words = "checksums at log index " + own.index() + " for revisions from "
        + own.revision() + ": local=" + Long.toHexString(own.sum()) + " versions=" + own.count()
        + ", leader=" + Long.toHexString(expected.sum()) + " versions=" + expected.count();
    String fault;
    synchronized (this) {
      fault = indexFault;
      last = new Verdict(own, equal, System.currentTimeMillis());
      if (!equal) {
        corruption = "replica data differs from the leader's: " + words;
      }
    }
    report(new Result(
        own.index(), equal ? fault : "replica data differs from the leader's: " + words));
    if (equal) {
      LOG.debug("consistency check passed: region={} {}", store.descriptor().id(), words);
    } else {
      onCorruption.accept("replica data differs from the leader's: " + words);
    }
  }

  public synchronized Optional<Verdict> last() {
    return Optional.ofNullable(last);
  }

  private synchronized void report(Result result) {
    if (reported == null || reported.index() < result.index()) {
      reported = result;
    }
  }

  /** Returns the result of the newest check that this replica has finished since it started. */
  public synchronized Optional<Result> result() {
    return Optional.ofNullable(reported);
  }
}

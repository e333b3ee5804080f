package io.quorate.region.serve.call;

import io.quorate.model.RegionDescriptor;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRead;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * State that all components of one replica share: its data, term, clock and mailbox. Thread-safe,
 * except for {@link #term}, which belongs to the mailbox.
 */
public final class RegionContext {
  private final RegionStore store;
  private final RegionErrorFactory errors;
  private final LongSupplier clock;
  private final Consumer<Runnable> mailbox;
  private final Consumer<Runnable> nonBlockingMailbox;
  private final BiConsumer<String, @Nullable Throwable> onFailure;
  private long term;
  private volatile @Nullable String failure;

  /** @param nonBlockingMailbox the same mailbox, for tasks that never block */
  public RegionContext(
      RegionStore store,
      RegionErrorFactory errors,
      LongSupplier clock,
      Consumer<Runnable> mailbox,
      Consumer<Runnable> nonBlockingMailbox,
      BiConsumer<String, @Nullable Throwable> onFailure) {
    this.store = store;
    this.errors = errors;
    this.clock = clock;
    this.mailbox = mailbox;
    this.nonBlockingMailbox = nonBlockingMailbox;
    this.onFailure = onFailure;
  }

  public RegionStore store() {
    return store;
  }

  public RegionDescriptor descriptor() {
    return store.descriptor();
  }

  public RegionErrorFactory errors() {
    return errors;
  }

  /** Returns the monotonic time in nanoseconds. */
  public long now() {
    return clock.getAsLong();
  }

  /** Runs the task on the region's mailbox. It may read from disk. */
  public void post(Runnable task) {
    mailbox.accept(task);
  }

  /** Like {@link #post}, for a short task that only uses memory. It may run on an event loop. */
  public void postNonBlocking(Runnable task) {
    nonBlockingMailbox.accept(task);
  }

  /** Returns the revision of the last applied command. */
  public long appliedRevision() {
    return store.lastRevision();
  }

  /**
   * Returns the term in which this replica is the leader; 0 if it is not. Must be called on the
   * mailbox.
   */
  public long term() {
    return term;
  }

  /**
   * Sets the term in which this replica is the leader; 0 for none. Called by {@code RegionHost}
   * only, on the mailbox.
   */
  public void setTerm(long term) {
    this.term = term;
  }

  /** Returns why the replica stopped permanently; empty while it runs. */
  public Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /** Stops the replica permanently. */
  public void fail(String reason, @Nullable Throwable cause) {
    if (failure == null) {
      failure = reason;
      onFailure.accept(reason, cause);
    }
  }

  /** Begins a read of the call's keys. Thread-safe. */
  public ReplicaRead beginRead(Call call) {
    return store.beginRead(() -> ownsKeys(call));
  }

  /** Reads the call's keys in one step. If the read is invalid, fails the call. Thread-safe. */
  public <T> Optional<T> read(Call call, Supplier<T> step) {
    Optional<T> result = beginRead(call).run(step);
    if (result.isEmpty()) {
      failInvalidRead(call);
    }
    return result;
  }

  /** Makes the client repeat a call whose read was invalid. Thread-safe. */
  public void failInvalidRead(Call call) {
    call.fail(
        ownsKeys(call)
            ? errors.unavailable("replica data changed during the read; retry")
            : errors.epochMismatch());
  }

  /**
   * Returns whether the region still contains and serves all keys of an admitted call. A split
   * since the admission does not matter for keys that stayed in the region: no other region could
   * write them. After a merge has extended the range, keys may have left and returned, so older
   * calls are rejected.
   */
  public boolean ownsKeys(Call call) {
    RegionStore.EpochState epochState = store.epochState();
    long requested = call.epochVersion();
    return !epochState.frozen()
        && (requested == epochState.descriptor().epoch().version()
            || (requested >= epochState.grownAt()
                && !NamespaceKeys.isUnused(epochState.descriptor().range())
                && call.footprint().isContainedIn(epochState.descriptor().range())));
  }
}

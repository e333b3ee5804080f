package io.quorate.region.watch;

import io.quorate.api.Internal;
import java.util.function.LongConsumer;

/**
 * A time in which a leader applies nothing, and in which its store's {@link SharedRevision} is a
 * resolved revision of its region. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public interface IdlePeriod {
  /** The resolved revision that the idle regions of a store share. */
  interface SharedRevision {
    /** Returns a resolved revision of all regions whose periods last now. It may decrease. */
    long resolved();

    /**
     * Tries to reach a revision. Calls back once, on any thread, also if the revision is not
     * assigned yet or PD does not respond.
     */
    void advance(long revision, Runnable done);
  }

  SharedRevision shared();

  boolean lasts();

  /**
   * Adds a listener for the end of the period. Returns false if it has ended.
   *
   * @param onEnd receives the last shared revision that holds for the region. It is called under
   *     the lock of {@link SharedRevision}, and must not call it
   */
  boolean join(LongConsumer onEnd);

  void leave(LongConsumer onEnd);
}

package io.quorate.region.serve.call;

/** Accepts admitted commands and proposes them in order. Runs on the region's mailbox. */
public interface WriteQueue {
  /**
   * Queues the call. Responds with an error if the queue is full or this replica is not the leader.
   */
  void add(Call call);

  /**
   * Lets a retry wait for an attempt of the same write that is already proposed. Returns false if
   * there is none; the call is not queued then.
   */
  default boolean join(Call retry) {
    return false;
  }
}

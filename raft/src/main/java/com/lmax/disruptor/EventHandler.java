package com.lmax.disruptor;

/** Handles the events of a ring. Called by one thread at a time. */
public interface EventHandler<T> {
  /**
   * Handles one event.
   *
   * @param sequence number of the event in this ring, from 0
   * @param endOfBatch whether no further event is available, so that batched work must be completed
   *     now
   */
  void onEvent(T event, long sequence, boolean endOfBatch) throws Exception;
}

package io.quorate.client.call;

/** How a store schedules the read of a page. */
public enum Priority {
  NORMAL,
  /** Yields to other requests, within the store's budget for background work. */
  BACKGROUND
}

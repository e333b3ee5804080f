package io.quorate.model;

import io.quorate.api.Api;

/**
 * Identifies a store and its data directory. A store with a wiped disk receives a new id.
 *
 * @param value assigned by PD, 1 or greater
 */
@Api
public record StoreId(long value) implements Comparable<StoreId> {
  /** Stands for "no store": a client, or a store without an id from PD. */
  public static final StoreId NONE = new StoreId(0);

  @Override
  public int compareTo(StoreId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}

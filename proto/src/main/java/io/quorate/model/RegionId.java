package io.quorate.model;

import io.quorate.api.Api;

/**
 * Identifies a region and its Raft group permanently.
 *
 * @param value assigned by PD, 1 or greater
 */
@Api
public record RegionId(long value) implements Comparable<RegionId> {
  @Override
  public int compareTo(RegionId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}

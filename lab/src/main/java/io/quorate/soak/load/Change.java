package io.quorate.soak.load;

/** Changes of regions that the soak test requests from PD under load. */
public enum Change {
  /** Splits a region at a random key. */
  SPLIT,
  /** Merges the right neighbour into a region. */
  MERGE,
  /** Transfers the leadership of a region to another replica. */
  TRANSFER,
  /** Moves a replica from one store to another. */
  MOVE
}

package io.quorate.embedded.cost;

/** What a measurement has more of than the baseline. */
enum Growth {
  NONE,
  KEYS,
  DELETED_KEYS,
  CALLERS,
  REGIONS;

  /** Returns the factor by which this measurement multiplies a quantity. */
  int factorOf(Growth quantity) {
    if (this != quantity) {
      return 1;
    }
    return this == CALLERS ? 16 : 100;
  }
}

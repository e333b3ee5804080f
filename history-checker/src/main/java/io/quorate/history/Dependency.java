package io.quorate.history;

/** Reason why one transaction precedes another in every valid order. */
enum Dependency {
  /** It wrote the version before the other's. */
  WW("wrote before"),
  /** The other transaction read its write. */
  WR("was read by"),
  /** It read the version before the other's write. */
  RW("did not see what was written by"),
  /** It ended before the other started. */
  RT("had ended before");

  final String description;

  Dependency(String description) {
    this.description = description;
  }
}

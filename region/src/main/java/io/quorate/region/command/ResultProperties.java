package io.quorate.region.command;

/** What each {@link Result} states about itself. A new result without it does not compile. */
public interface ResultProperties {
  /**
   * One type for each result. A switch over them has no default, so that a new type needs a case.
   */
  enum Type {
    PUT_DONE,
    DELETED,
    UPDATED,
    APPENDED,
    FOUND,
    RESTORED,
    TXN_DONE,
    LEASED,
    IMPORTED,
    PREWRITTEN,
    COMMITTED,
    ROLLED_BACK,
    RELEASED,
    FORGOTTEN,
    TXN_STATE,
    DEFERRED
  }

  Type type();

  /** Estimates the heap that the stored keys and values in the result take. */
  default long heapBytes() {
    return 0;
  }
}

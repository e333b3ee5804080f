package io.quorate.datamove.migrate;

/**
 * Chooses how many keys to request from etcd, which limits a page only by keys, so that pages stay
 * small in bytes. Pure.
 */
final class PageSize {
  /** Keys of the first page. It fits into one message even if all values have the greatest size. */
  static final int FIRST = 16;

  private static final int MAX_KEYS = 1_000;
  private static final long TARGET_BYTES = 4 << 20;
  private static final int GROWTH = 4;

  private PageSize() {}

  /** Returns the size of the page that follows one with these keys and bytes. */
  static int after(int keys, long bytes) {
    long fitting = TARGET_BYTES * keys / Math.max(1, bytes);
    return (int) Math.max(1, Math.min(fitting, Math.min(MAX_KEYS, (long) keys * GROWTH)));
  }

  /** Returns the size of the next attempt after a page was too large for one message. */
  static int afterTooLarge(int keys) {
    return keys > FIRST ? FIRST : 1;
  }
}

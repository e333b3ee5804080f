package io.quorate.datamove.archive;

/**
 * The newest revision of a cluster at a time. The names of its components are a stored format.
 *
 * @param millis wall clock of the archiving host, by which people find a revision
 */
record Moment(long revision, long millis) {
  /** Precedes all others. */
  static final Moment START = new Moment(0, 0);

  static Moment now(long revision) {
    return new Moment(revision, System.currentTimeMillis());
  }
}

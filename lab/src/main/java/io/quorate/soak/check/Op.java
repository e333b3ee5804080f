package io.quorate.soak.check;

/**
 * One operation with its result, as seen by the client. Immutable.
 *
 * @param kind type of the request
 * @param key number of the key, or -1 if the request has none
 * @param value value that was put, unique within a run; or the value that was read, 0 if the key
 *     did not exist
 * @param revision revision of the put, or the mod revision that was read; 0 if it is unknown or the
 *     key did not exist
 * @param version version that was read; 0 for puts
 * @param snapshot revision of the range read, or the newest revision according to the revision
 *     oracle; 0 otherwise
 * @param outcome result that the client received
 * @param startedAt time of the request, in monotonic nanoseconds
 * @param ended time of the response, or {@link #NEVER} if there was none
 */
public record Op(
    Kind kind,
    int key,
    long value,
    long revision,
    long version,
    long snapshot,
    Outcome outcome,
    long startedAt,
    long ended) {
  /** End time of a request without a response. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Type of the request. */
  public enum Kind {
    PUT,
    READ,
    /** Allocates a new revision, directly from the revision oracle. */
    NEXT,
    /** Reads the newest revision, directly from the revision oracle. */
    CURRENT
  }

  /** Result that the client received. */
  public enum Outcome {
    OK,
    /** The request was not executed and never will be. */
    REFUSED,
    /** The request may have been executed, or may still be executed later. */
    UNKNOWN
  }

  public static Op put(int key, long value, long revision, long startedAt, long ended) {
    return new Op(Kind.PUT, key, value, revision, 0, 0, Outcome.OK, startedAt, ended);
  }

  public static Op refused(int key, long value, long startedAt, long ended) {
    return new Op(Kind.PUT, key, value, 0, 0, 0, Outcome.REFUSED, startedAt, ended);
  }

  public static Op unknown(int key, long value, long startedAt) {
    return new Op(Kind.PUT, key, value, 0, 0, 0, Outcome.UNKNOWN, startedAt, NEVER);
  }

  public static Op read(
      int key, long value, long revision, long version, long startedAt, long ended) {
    return new Op(Kind.READ, key, value, revision, version, 0, Outcome.OK, startedAt, ended);
  }

  /** Creates an allocation of a revision by the oracle. Each one needs a different number. */
  public static Op next(long number, long revision, long startedAt, long ended) {
    return new Op(Kind.NEXT, -1, number, revision, 0, 0, Outcome.OK, startedAt, ended);
  }

  /** Creates a read of the newest revision from the oracle. */
  public static Op current(long revision, long startedAt, long ended) {
    return new Op(Kind.CURRENT, -1, 0, 0, 0, revision, Outcome.OK, startedAt, ended);
  }

  /** Returns this read as part of a range at the given revision. */
  public Op at(long snapshotRevision) {
    return new Op(kind, key, value, revision, version, snapshotRevision, outcome, startedAt, ended);
  }

  public boolean isPut() {
    return kind == Kind.PUT;
  }

  public boolean isRead() {
    return kind == Kind.READ;
  }

  public boolean isAcked() {
    return kind == Kind.PUT && outcome == Outcome.OK;
  }

  boolean isRevisionRequest() {
    return kind == Kind.NEXT || kind == Kind.CURRENT;
  }

  /** Returns the greatest revision that the client learned from the response. */
  long learned() {
    return Math.max(revision, snapshot);
  }
}

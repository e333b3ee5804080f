package io.quorate.history;

import java.util.List;

/**
 * A transaction as seen by its client: appends to lists, and reads of whole lists. A list, unlike a
 * register, shows the order of all earlier writes in each read (Kingsbury and Alvaro, Elle, VLDB
 * 2020). Immutable.
 *
 * @param id identifies the transaction in messages
 * @param steps in program order
 * @param outcome outcome that the client received
 * @param began start time in monotonic nanoseconds
 * @param ended end time; {@link #NEVER} if it is unknown
 */
public record SeenTxn(long id, List<Step> steps, Outcome outcome, long began, long ended) {
  /** End time of a transaction with an unknown outcome. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Outcome that the client received. */
  public enum Outcome {
    COMMITTED,
    /** Certainly not committed, and never will be. */
    ABORTED,
    /** May have been committed, or may still be. */
    UNKNOWN
  }

  /** A step of the transaction. */
  public sealed interface Step {
    String key();
  }

  /**
   * Appends a value to a list.
   *
   * @param value unique over all lists
   */
  public record Append(String key, long value) implements Step {
    @Override
    public String toString() {
      return "append " + value + " to " + key;
    }
  }

  /**
   * Reads a list.
   *
   * @param values the list at that time, in order
   */
  public record Read(String key, List<Long> values) implements Step {
    public Read {
      values = List.copyOf(values);
    }

    @Override
    public String toString() {
      return "read " + key + " as " + values;
    }
  }

  public SeenTxn {
    steps = List.copyOf(steps);
    if (ended < began) {
      throw new IllegalArgumentException("transaction " + id + " ended before it began");
    }
  }

  @Override
  public String toString() {
    return "T" + id + " " + outcome + " " + steps;
  }
}

package io.quorate.bench.ycsb;

import java.util.Optional;
import java.util.Properties;

/**
 * One phase of YCSB: the load of the records, or the run of the workload on them.
 *
 * @param warmupSeconds precede the measured time
 */
record Phase(Kind kind, YcsbSettings settings, long warmupSeconds) {
  /** Above this rate, a run with inserts and without a limit of operations ends early. */
  private static final long OPERATIONS_PER_SECOND_MAX = 100_000;

  enum Kind {
    LOAD,
    RUN
  }

  boolean isLoad() {
    return kind == Kind.LOAD;
  }

  /** Returns the number of operations; 0 for no limit. */
  long operations() {
    return isLoad() ? settings.recordsToLoad() : settings.number("operationcount", 0);
  }

  /** Returns the maximum duration with the warm-up; 0 for no limit. A load is never cut short. */
  long seconds() {
    return isLoad() ? 0 : warmupSeconds + settings.number("maxexecutiontime", 0);
  }

  /** Returns the properties of YCSB's workload. */
  Properties properties() {
    Properties all = settings.properties();
    all.setProperty("operationcount", Long.toString(operationCount()));
    all.setProperty("maxexecutiontime", Long.toString(seconds()));
    if (all.containsKey("insertstart")) {
      // Otherwise YCSB would load recordcount records from insertstart on.
      all.setProperty("insertcount", Long.toString(settings.recordsToLoad()));
    }
    return all;
  }

  /**
   * Returns the limit for YCSB, which runs no operation with 0. Its zipfian distribution draws from
   * all keys that so many operations could insert, until it finds one that exists. With a huge
   * limit it would measure only this search.
   */
  private long operationCount() {
    if (operations() > 0) {
      return operations();
    }
    boolean searches = settings.proportion("insertproportion") > 0
        && settings.text("requestdistribution", "").equals("zipfian");
    return searches && seconds() > 0
        ? Math.min(Integer.MAX_VALUE, seconds() * OPERATIONS_PER_SECOND_MAX)
        : Integer.MAX_VALUE;
  }

  /**
   * Describes the requests of an update. Empty without updates, and for a binding of {@code --db}.
   */
  Optional<String> updateRule() {
    boolean updates = settings.proportion("updateproportion") > 0
        || settings.proportion("readmodifywriteproportion") > 0;
    return !isLoad() && updates && settings.find("db").isEmpty()
        ? Optional.of(UpdateRule.of(settings.properties()).description())
        : Optional.empty();
  }

  boolean showsProgress() {
    return settings.text("status", "true").equals("true");
  }

  /** Returns whether a second ends one of the user's status intervals. */
  boolean showsProgressAt(long second) {
    return showsProgress() && second % settings.number("status.interval", 1) == 0;
  }

  /** Returns the progress line after so many seconds and operations, with the time left. */
  String progress(long elapsed, long done, long rate) {
    StringBuilder line = new StringBuilder().append(elapsed).append(" s: ").append(done);
    long left = seconds() == 0 ? Long.MAX_VALUE : seconds() - elapsed;
    if (operations() > 0) {
      line.append(" of ").append(operations());
      if (done > 0 && elapsed > 0) {
        left = Math.min(left, (long) Math.ceil((double) (operations() - done) * elapsed / done));
      }
    }
    line.append(isLoad() ? " records, " : " operations, ").append(rate).append(" per second");
    if (left > 0 && left < Long.MAX_VALUE) {
      line.append(", ").append(time(left)).append(" left");
    }
    return line.toString();
  }

  private static String time(long seconds) {
    if (seconds >= 3600) {
      return seconds / 3600 + " h " + seconds % 3600 / 60 + " min";
    }
    return seconds >= 60 ? seconds / 60 + " min " + seconds % 60 + " s" : seconds + " s";
  }
}

package io.quorate.bench.ycsb;

import io.quorate.model.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.LongStream;
import site.ycsb.Utils;
import site.ycsb.workloads.CoreWorkload;

/**
 * One phase of YCSB: the load of the records, or the run of the workload on them.
 *
 * @param warmupSeconds precede the measured time
 */
record Phase(Kind kind, YcsbSettings settings, long warmupSeconds) {
  enum Kind {
    LOAD,
    RUN
  }

  boolean isLoad() {
    return kind == Kind.LOAD;
  }

  /** Returns the number of operations after the warm-up; 0 for no limit. */
  long operations() {
    return isLoad() ? settings.recordsToLoad() : settings.number("operationcount", 0);
  }

  /** Returns the maximum duration after the warm-up; 0 for no limit. A load is never cut short. */
  long seconds() {
    return isLoad() ? 0 : settings.number("maxexecutiontime", 0);
  }

  /** Returns the properties of YCSB's workload. */
  Properties properties() {
    Properties all = settings.properties();
    all.setProperty("dotransactions", Boolean.toString(!isLoad()));
    // YCSB's zipfian distribution includes the keys that so many operations could insert, and
    // draws again until a key exists. So a large number would change the shares of the keys.
    all.setProperty(
        "operationcount",
        Long.toString(operations() > 0 ? operations() : settings.number("recordcount", 0)));
    all.setProperty("maxexecutiontime", Long.toString(seconds()));
    if (all.containsKey("insertstart")) {
      // Otherwise YCSB would load recordcount records from insertstart on.
      all.setProperty("insertcount", Long.toString(settings.recordsToLoad()));
    }
    return all;
  }

  /** Returns this phase on a table to which earlier phases have added records. */
  Phase afterInserts(long inserts) {
    return inserts == 0 ? this : new Phase(kind, settings.withMoreRecords(inserts), warmupSeconds);
  }

  /** Returns the keys of up to 1,000 records, evenly spread over their numbers. */
  List<Bytes> sampleOfKeys() {
    long first = settings.number("insertstart", 0);
    long count = settings.recordsToLoad();
    long samples = Math.min(count, 1000);
    return LongStream.range(0, samples)
        .mapToObj(i -> key(first + i * count / samples))
        .toList();
  }

  private Bytes key(long record) {
    boolean hashed = settings.text("insertorder", "hashed").equals("hashed");
    String number = Long.toString(hashed ? Utils.hash(record) : record);
    String zeros =
        "0".repeat((int) Math.max(0, settings.number("zeropadding", 1) - number.length()));
    return Bytes.wrap(Records.key(
        settings.text("table", CoreWorkload.TABLENAME_PROPERTY_DEFAULT), "user" + zeros + number));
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

  /** Returns whether a second ends one of the user's status intervals. */
  boolean showsProgressAt(long second) {
    return settings.text("status", "true").equals("true")
        && second % settings.number("status.interval", 1) == 0;
  }

  /** Describes the progress after so many measured seconds and operations, with the time left. */
  String progress(long elapsed, long done, long rate) {
    StringBuilder line = new StringBuilder().append(done);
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

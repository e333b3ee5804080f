package io.quorate.bench.ycsb;

import java.util.Properties;

/** The requests by which a binding updates a record. */
enum UpdateRule {
  /** The update has all fields of the record. */
  PUT("one put"),

  /** Of two concurrent updates of a record, the later put replaces the field of the other. */
  GET_AND_PUT("a get and a put"),

  /** No update is lost. Those of one record run one at a time, so they queue in the client. */
  CONDITIONAL("a get and a conditional put, one at a time for each record");

  static final String CONDITIONAL_PROPERTY = "conditionalupdates";

  private final String description;

  UpdateRule(String description) {
    this.description = description;
  }

  static UpdateRule of(Properties workload) {
    if (Boolean.parseBoolean(workload.getProperty("writeallfields"))
        || "1".equals(workload.getProperty("fieldcount"))) {
      return PUT;
    }
    return Boolean.parseBoolean(workload.getProperty(CONDITIONAL_PROPERTY))
        ? CONDITIONAL
        : GET_AND_PUT;
  }

  String description() {
    return description;
  }
}

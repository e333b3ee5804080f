package io.quorate.client.call;

/** Kinds of requests in the client's metrics. */
public enum OpKind {
  GET,
  PUT,
  UPDATE,
  APPEND,
  DELETE,
  RANGE,
  TXN,
  RESTORE,
  IMPORT,
  LEASE,
  PREWRITE,
  COMMIT,
  ROLLBACK,
  LOCKS;

  String tag() {
    return name().toLowerCase(java.util.Locale.ROOT);
  }
}

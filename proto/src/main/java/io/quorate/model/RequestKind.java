package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.Request;

/**
 * Classifies each request to a region, for the SDK, the store and the region alike. A new kind of
 * request does not compile before it has a row here.
 *
 * @hidden
 */
@Internal
public enum RequestKind {
  GET(Priority.FOREGROUND, Path.READ, "get"),
  RANGE(Priority.FOREGROUND, Path.READ, "range"),
  KEY_TIME_TO_LIVE(Priority.FOREGROUND, Path.LEASE_QUERY, "get"),
  PUT(Priority.FOREGROUND, Path.WRITE, "put"),
  UPDATE(Priority.FOREGROUND, Path.WRITE, "update"),
  APPEND(Priority.FOREGROUND, Path.WRITE, "append"),
  DELETE_RANGE(Priority.FOREGROUND, Path.WRITE, "delete"),
  TXN(Priority.FOREGROUND, Path.WRITE, "txn"),
  RESTORE(Priority.BACKGROUND, Path.WRITE, "restore"),
  IMPORT_KEYS(Priority.BACKGROUND, Path.WRITE, "import"),
  LEASE_GRANT(Priority.FOREGROUND, Path.WRITE, "lease"),
  LEASE_REVOKE(Priority.URGENT, Path.WRITE, "lease"),
  LEASE_REGISTER(Priority.URGENT, Path.WRITE, "lease"),
  LEASE_STRIP(Priority.URGENT, Path.WRITE, "lease"),
  LEASE_KEEP_ALIVE(Priority.URGENT, Path.LEASE_QUERY, "lease"),
  LEASE_TIME_TO_LIVE(Priority.URGENT, Path.LEASE_QUERY, "lease"),
  LEASE_LIST(Priority.URGENT, Path.LEASE_QUERY, "lease"),
  LEASE_KEYS(Priority.URGENT, Path.LEASE_QUERY, "lease"),
  PREWRITE(Priority.FOREGROUND, Path.WRITE, "prewrite"),
  COMMIT(Priority.URGENT, Path.WRITE, "commit"),
  ROLLBACK(Priority.URGENT, Path.WRITE, "rollback"),
  RESOLVE_LOCKS(Priority.URGENT, Path.WRITE, "locks"),
  FORGET_TXN(Priority.URGENT, Path.WRITE, "locks"),
  CHECK_TXN(Priority.URGENT, Path.TXN_QUERY, "locks"),
  TXN_HEARTBEAT(Priority.URGENT, Path.TXN_QUERY, "locks"),
  SCAN_LOCKS(Priority.URGENT, Path.TXN_QUERY, "locks"),
  LOCK_WAIT(Priority.URGENT, Path.TXN_QUERY, "locks"),
  /** A request of a newer version. It is refused. */
  UNKNOWN(Priority.FOREGROUND, Path.READ, "get");

  /** What a request waits for under load. */
  public enum Priority {
    /** Nothing: it keeps, inspects or releases leases and locks, on which other requests depend. */
    URGENT,
    /** Its client's fair share and the rate of its namespace. Background work yields to it. */
    FOREGROUND,
    /** The store's budget for background work and the rate of its namespace. */
    BACKGROUND
  }

  /** How a region serves a request. */
  public enum Path {
    /** From the stored keys. It changes nothing. */
    READ,
    /** Through the log, unless it turns out to change nothing. */
    WRITE,
    /** From what the leader knows about leases and times to live. */
    LEASE_QUERY,
    /** From what the leader knows about transactions. It may need a log entry. */
    TXN_QUERY
  }

  private final Priority priority;
  private final Path path;
  private final String tag;

  RequestKind(Priority priority, Path path, String tag) {
    this.tag = tag;
    this.priority = priority;
    this.path = path;
  }

  public static RequestKind of(Request request) {
    return switch (request.getBodyCase()) {
      case GET -> GET;
      case RANGE -> RANGE;
      case KEY_TIME_TO_LIVE -> KEY_TIME_TO_LIVE;
      case PUT -> PUT;
      case UPDATE -> UPDATE;
      case APPEND -> APPEND;
      case DELETE_RANGE -> DELETE_RANGE;
      case TXN -> TXN;
      case RESTORE -> RESTORE;
      case IMPORT_KEYS -> IMPORT_KEYS;
      case LEASE_GRANT -> LEASE_GRANT;
      case LEASE_REVOKE -> LEASE_REVOKE;
      case LEASE_REGISTER -> LEASE_REGISTER;
      case LEASE_STRIP -> LEASE_STRIP;
      case LEASE_KEEP_ALIVE -> LEASE_KEEP_ALIVE;
      case LEASE_TIME_TO_LIVE -> LEASE_TIME_TO_LIVE;
      case LEASE_LIST -> LEASE_LIST;
      case LEASE_KEYS -> LEASE_KEYS;
      case PREWRITE -> PREWRITE;
      case COMMIT -> COMMIT;
      case ROLLBACK -> ROLLBACK;
      case RESOLVE_LOCKS -> RESOLVE_LOCKS;
      case FORGET_TXN -> FORGET_TXN;
      case CHECK_TXN -> CHECK_TXN;
      case TXN_HEARTBEAT -> TXN_HEARTBEAT;
      case SCAN_LOCKS -> SCAN_LOCKS;
      case LOCK_WAIT -> LOCK_WAIT;
      case BODY_NOT_SET -> UNKNOWN;
    };
  }

  public Path path() {
    return path;
  }

  /** Returns the name of the request in the metrics and spans of a client. */
  public String tag() {
    return tag;
  }

  /** Returns whether the request passes all queues and rates. */
  public boolean isUrgent() {
    return priority == Priority.URGENT;
  }

  /** Returns whether the request waits for its client's fair share. */
  public boolean isForeground() {
    return priority == Priority.FOREGROUND;
  }

  /** Returns whether the request waits for the budget of background work. */
  public boolean isBackground() {
    return priority == Priority.BACKGROUND;
  }
}

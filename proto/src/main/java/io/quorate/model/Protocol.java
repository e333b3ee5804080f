package io.quorate.model;

import com.google.protobuf.CodedOutputStream;
import io.quorate.api.Internal;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Request;

/**
 * Versions and limits that both ends of a connection must agree on.
 *
 * @hidden
 */
@Internal
public final class Protocol {
  /** Version of all messages of this build. A receiver rejects a greater one. */
  public static final int VERSION = 1;

  /**
   * Lowest feature level at which a process serves: that of release 0.9. PD raises an older cluster
   * to it before it serves anything.
   */
  public static final int FEATURE_LEVEL_MIN = 15;

  /**
   * Highest feature level that this build supports. The cluster's level rises to it once all
   * placement drivers and stores support it. {@code docs/protocols/formats.md} lists the levels.
   */
  public static final int FEATURE_LEVEL_MAX = 16;

  /** Feature level from which PD's log holds the settings of the cluster. */
  public static final int CLUSTER_SETTINGS = 16;

  /** Feature level from which updates may share a lock, and prewrites validate larger ranges. */
  public static final int SHARED_UPDATES = 16;

  /**
   * A reservation ends this long after it was granted, whatever its owner does. So no client delays
   * the writes of others for longer.
   */
  public static final int MAX_RESERVATION_MILLIS = 2000;

  /**
   * Maximum number of keys that one log entry deletes, and of a range that a transaction must read
   * completely. Part of the rules by which a log is applied.
   */
  public static final int MAX_KEYS_OF_RANGE = 1_000_000;

  /** Maximum number of transactions whose locks one read passes. */
  public static final int MAX_PASSED_TRANSACTIONS = 256;

  /** Maximum time to live of a key in milliseconds: 100 years. */
  public static final long MAX_KEY_TTL_MILLIS = 100 * 365 * 86_400_000L;

  /**
   * A region that owns more leases is split between their ids. Regions with more than half as many
   * together are not merged.
   */
  public static final int MAX_LEASES_PER_REGION = 10_000;

  /** Name of the GC barrier that a restore holds. Restored keys do not expire while it exists. */
  public static final String RESTORE_BARRIER = "restore";

  /**
   * Revision of the barrier by which PD knows an archive. Such a heartbeat keeps no history. PD
   * does not delete it after its time to live, but reports the archive as silent.
   */
  public static final long ARCHIVE_HEARTBEAT = Long.MAX_VALUE;

  /** Name of the GC barrier that a migration holds. */
  public static final String MIGRATION_BARRIER = "migration";

  /** Maximum number of revisions in one request to PD's oracle. */
  public static final int MAX_REVISIONS_PER_REQUEST = 100_000;

  /** etcd's default size limit of a request in bytes (embed/config.go, DefaultMaxRequestBytes). */
  public static final int MAX_REQUEST_BYTES = 1_572_864;

  /** etcd's default limit of operations in one branch of a transaction (DefaultMaxTxnOps). */
  public static final int MAX_TXN_OPERATIONS = 128;

  /**
   * Room for the revisions, version and lease that a restored key carries in addition to the put
   * that stored it.
   */
  public static final int RESTORE_OVERHEAD_BYTES = 256;

  /** Maximum number of regions in one request for their leaders. */
  public static final int MAX_REGIONS_PER_LEADERS_REQUEST = 1024;

  private Protocol() {}

  /**
   * Returns the size of a request that counts against the request limit. Every key that a put can
   * store can also be put again by another client, and be restored. Reads do not count, so that a
   * long key stays readable under a lower limit.
   */
  public static int countedBytes(Request request) {
    return switch (request.getBodyCase()) {
      case GET, RANGE, KEY_TIME_TO_LIVE -> 0;
      case PUT -> request.getPut().getSerializedSize();
      case DELETE_RANGE -> countedBytes(request.getDeleteRange());
      case RESTORE -> request.getRestore().getSerializedSize() - RESTORE_OVERHEAD_BYTES;
      case IMPORT_KEYS -> request.getImportKeys().getSerializedSize() - RESTORE_OVERHEAD_BYTES;
      // What a gateway adds must not make its client's request too large.
      default ->
        request.getSerializedSize() - limitBytes(request) - flowBytes(request) - authBytes(request);
    };
  }

  /** A single key is sent as both ends of a range. It counts once, as in the put that stored it. */
  public static int countedBytes(DeleteRangeRequest delete) {
    KeyRange range = Wire.range(delete.getRange());
    return range.isSingle() ? range.start().length() : delete.getSerializedSize();
  }

  private static int flowBytes(Request request) {
    return request.getFlow().isEmpty()
        ? 0
        : CodedOutputStream.computeStringSize(Request.FLOW_FIELD_NUMBER, request.getFlow());
  }

  private static int authBytes(Request request) {
    return request.hasAuthRevision()
        ? CodedOutputStream.computeUInt64Size(
            Request.AUTH_REVISION_FIELD_NUMBER, request.getAuthRevision())
        : 0;
  }

  private static int limitBytes(Request request) {
    return request.getMaxResultBytes() == 0
        ? 0
        : CodedOutputStream.computeUInt64Size(
            Request.MAX_RESULT_BYTES_FIELD_NUMBER, request.getMaxResultBytes());
  }
}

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
   * Lowest feature level, which every release supports. A cluster has it until PD raises the level,
   * and commands of a higher level are not proposed before that.
   */
  public static final int FEATURE_LEVEL = 1;

  /**
   * Highest feature level that this build supports. The cluster's level rises to it once all
   * placement drivers and stores support it. {@code docs/upgrade.md} lists what each level adds.
   */
  public static final int FEATURE_LEVEL_MAX = 16;

  /** Feature level from which PD's log holds the settings of the cluster. */
  public static final int CLUSTER_SETTINGS = 16;

  /** Feature level from which a data directory has a form that release 0.8 and older refuse. */
  public static final int GUARDED_DIRECTORIES = 15;

  /** Feature level from which PD's leader gives the votes of its group to other servers. */
  public static final int INVITED_PLACEMENT = 15;

  /** Feature level from which a recovery that loses data begins a new epoch of the cluster. */
  public static final int CLUSTER_EPOCHS = 14;

  /** Feature level from which a restore or a migration closes its namespace to other clients. */
  public static final int CLOSED_COPIES = 14;

  /**
   * Feature level from which the GC barrier of a restore or migration may lie below the compacted
   * revision, and an unfinished one outlives a recovery of the cluster.
   */
  public static final int LASTING_COPIES = 15;

  /** Feature level from which a leader promotes and removes several peers in one joint change. */
  public static final int JOINT_CHANGES = 14;

  /** Feature level from which a leader asks the stores of its region to flush before a split. */
  public static final int SPLIT_PREPARATION = 13;

  /** Feature level from which regions accept changes that are copied from another cluster. */
  public static final int COPY_CHANGES = 3;

  /**
   * Feature level from which stores keep new log entries in files of their own, which older builds
   * cannot read.
   */
  public static final int SEGMENTED_LOG = 4;

  /**
   * Feature level from which regions evaluate times to live of keys, updates of numbers, appends
   * and blind writes.
   */
  public static final int KEY_OPERATIONS = 5;

  /**
   * Feature level from which stores keep the newest version of each key in an index, which older
   * builds would not update.
   */
  public static final int HEAD_INDEX = 6;

  /**
   * Feature level from which stores keep short newest versions only in that index, and long values
   * in blob files.
   */
  public static final int VERSIONS_IN_PLACE = 10;

  /** Feature level from which regions accept range locks and imports. */
  public static final int WHOLE_RANGES = 6;

  /**
   * Feature level from which a retried write is recognized until the GC safe point, however many
   * revisions have passed.
   */
  public static final int LASTING_RETRIES = 7;

  /** Feature level from which a put or an update of a number can keep the deadline of its key. */
  public static final int KEPT_DEADLINES = 8;

  /**
   * Feature level from which garbage collection also removes what was replaced at the GC safe
   * point.
   */
  public static final int GC_AT_SAFE_POINT = 8;

  /**
   * A reservation ends this long after it was granted, whatever its owner does. So no client delays
   * the writes of others for longer.
   */
  public static final int MAX_RESERVATION_MILLIS = 2000;

  /**
   * Feature level from which a revocation closes its lease in all regions before it deletes a key.
   */
  public static final int CLOSED_LEASES = 8;

  /**
   * Feature level from which a put of a transaction can keep the lease of its key without naming
   * it.
   */
  public static final int KEPT_LEASES = 9;

  /**
   * Feature level from which a deleted range gets its tombstones in short steps, which may begin at
   * any of its keys.
   */
  public static final int SHORT_DELETION_STEPS = 9;

  /** Feature level from which the cluster can have namespaces and quotas. */
  public static final int NAMESPACES = 10;

  /**
   * Feature level from which a write may exceed {@link #MAX_REQUEST_BYTES}. Older builds may be
   * unable to receive its log entry.
   */
  public static final int LARGE_REQUESTS = 10;

  /** Feature level from which stores send each other the remaining times of leases. */
  public static final int LEASE_HANDOVER = 10;

  /** Feature level from which a store coordinates a transaction for a client. */
  public static final int DELEGATED_TXNS = 10;

  /**
   * Feature level from which namespaces have identities, new names, a root from the start and
   * further limits.
   */
  public static final int NAMESPACE_ISOLATION = 11;

  /**
   * Feature level from which the checksum of a region also covers its leases, changes and retry
   * records.
   */
  public static final int FULL_CHECKSUMS = 11;

  /** Feature level from which PD records the servers, so that etcd's member API can change them. */
  public static final int SERVER_MEMBERS = 11;

  /**
   * Feature level from which PD recognizes the retry of a change of users or roles after further
   * changes.
   */
  public static final int EARLIER_AUTH_NONCES = 11;

  /**
   * Feature level from which the read locks of a user without the write permission yield to
   * writers.
   */
  public static final int YIELDING_LOCKS = 11;

  /** Feature level from which PD members record the incarnations of each other. */
  public static final int PLACEMENT_INCARNATIONS = 12;

  /**
   * Feature level from which the region of a dropped namespace passes no record to the neighbour
   * that takes its range, and regions remove the lease records that they received before.
   */
  public static final int DISCARDING_MERGES = 12;

  /**
   * Feature level from which replicas store the counters of their data, and the change index has
   * the sizes of replaced values.
   */
  public static final int REGION_COUNTERS = 12;

  /**
   * Feature level from which a store resolves all its idle regions by one request to each store.
   */
  public static final int IDLE_REGIONS = 12;

  /** Feature level from which a transaction can commit at a primary key that it has not locked. */
  public static final int LAST_AGENT_COMMITS = 12;

  /** Feature level from which a last agent may write several keys and an append. */
  public static final int WIDE_LAST_AGENTS = 13;

  /** Feature level from which a store gives each client of a gateway a share of its own. */
  public static final int NAMED_FLOWS = 12;

  /** Feature level from which all stores read descending ranges by reverse iteration, in pages. */
  public static final int REVERSE_READS = 13;

  /** Feature level from which log entries have rule version 5. */
  public static final int LATE_MESSAGE_RULES = 14;

  /** Feature level from which a merged region registers its leases again. */
  public static final int RENEWED_REGISTRATIONS = 14;

  /** Maximum time to live of a key in milliseconds: 100 years. */
  public static final long MAX_KEY_TTL_MILLIS = 100 * 365 * 86_400_000L;

  /**
   * A region that owns more leases is split between their ids. Regions with more than half as many
   * together are not merged.
   */
  public static final int MAX_LEASES_PER_REGION = 10_000;

  /** Feature level from which stores record lost logs, so that empty replicas can vote. */
  public static final int EMPTY_REPLICAS_VOTE = 14;

  /** Feature level from which a store limits the rollback records of all its regions together. */
  public static final int ROLLBACK_BUDGET = 14;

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

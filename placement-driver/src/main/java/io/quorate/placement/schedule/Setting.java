package io.quorate.placement.schedule;

import java.util.Arrays;
import java.util.Optional;

/**
 * Names, defaults and bounds of all scheduler settings. The names are those of TiKV's PD if the
 * setting exists there. The command line, the configuration file and the help text are generated
 * from this list.
 */
public enum Setting {
  MAX_REPLICAS("max-replicas", Kind.COUNT, "3", 1, 7, "Replicas of each region."),
  LOCATION_LABELS(
      "location-labels",
      Kind.NAMES,
      "",
      0,
      0,
      "Store labels across which replicas are spread, the widest first, for example zone,rack,host."),
  ISOLATION_LEVEL(
      "isolation-level",
      Kind.NAMES,
      "",
      0,
      0,
      "Label of --location-labels whose values never hold two replicas of a region. Empty: best effort."),
  PREFERRED_ZONE(
      "preferred-zone",
      Kind.NAMES,
      "",
      0,
      0,
      "Value of the store label zone where the leaders of PD and of the regions gather. NAMESPACE=ZONE sets it for the regions of one namespace."),
  LEADER_SCHEDULE_LIMIT(
      "leader-schedule-limit",
      Kind.COUNT,
      "4",
      0,
      10_000,
      "Maximum number of concurrent leader transfers from and to one store."),
  REGION_SCHEDULE_LIMIT(
      "region-schedule-limit",
      Kind.COUNT,
      "2048",
      0,
      100_000,
      "Maximum number of concurrent replica moves for balance from and to one store."),
  REPLICA_SCHEDULE_LIMIT(
      "replica-schedule-limit",
      Kind.COUNT,
      "64",
      0,
      100_000,
      "Maximum number of concurrent replica repairs that one store sends or receives."),
  MERGE_SCHEDULE_LIMIT(
      "merge-schedule-limit",
      Kind.COUNT,
      "8",
      0,
      10_000,
      "Maximum number of concurrent region merges on one store."),
  HOT_REGION_SCHEDULE_LIMIT(
      "hot-region-schedule-limit",
      Kind.COUNT,
      "4",
      0,
      10_000,
      "Maximum number of concurrent moves and splits of hot regions on one store."),
  MAX_STORE_DOWN_TIME(
      "max-store-down-time",
      Kind.TIME,
      "30m",
      1_000,
      31L * 86_400_000,
      "Time without heartbeats after which a store is down and its replicas are recreated on other stores."),
  MAX_SNAPSHOT_COUNT(
      "max-snapshot-count",
      Kind.COUNT,
      "64",
      1,
      10_000,
      "Maximum number of snapshots that are scheduled for one store. It sends four and receives four small ones at a time."),
  MAX_PENDING_PEER_COUNT(
      "max-pending-peer-count",
      Kind.COUNT,
      "64",
      1,
      100_000,
      "A store with this many lagging replicas receives no further replicas."),
  STORE_LIMIT_ADD_PEER(
      "store-limit-add-peer",
      Kind.RATIO,
      "15",
      0,
      100_000,
      "Maximum number of replicas added to one store per minute. Small replicas count as one fifth."),
  STORE_LIMIT_REMOVE_PEER(
      "store-limit-remove-peer",
      Kind.RATIO,
      "15",
      0,
      100_000,
      "Maximum number of replicas removed from one store per minute. Small replicas count as one fifth."),
  TOLERANT_SIZE_RATIO(
      "tolerant-size-ratio",
      Kind.RATIO,
      "0",
      0,
      1_000,
      "Tolerated difference between stores, in average region sizes. 0: computed from the number of regions."),
  LOW_SPACE_RATIO(
      "low-space-ratio",
      Kind.RATIO,
      "0.8",
      0,
      1,
      "A store whose disk is fuller than this receives no further replicas."),
  HIGH_SPACE_RATIO(
      "high-space-ratio",
      Kind.RATIO,
      "0.7",
      0,
      1,
      "Disk usage up to which only region sizes are balanced. Above it, free space counts increasingly."),
  MIN_HOT_BYTE_RATE(
      "min-hot-byte-rate",
      Kind.BYTES,
      "128KiB",
      1,
      1L << 40,
      "Minimum bytes read and written per second of a hot region. On a saturated store, less is enough."),
  ENABLE_MERGE(
      "enable-merge", Kind.FLAG, "true", 0, 1, "Whether small adjacent regions are merged."),
  SPLIT_MERGE_INTERVAL(
      "split-merge-interval",
      Kind.TIME,
      "1h",
      0,
      31L * 86_400_000,
      "Minimum time between a split and a merge of the same region."),
  MAX_MERGE_REGION_SIZE(
      "max-merge-region-size",
      Kind.BYTES,
      "54MiB",
      0,
      1L << 40,
      "Two regions that together are larger are not merged. The default rises while every store holds every region."),
  MAX_MERGE_REGION_KEYS(
      "max-merge-region-keys",
      Kind.COUNT,
      "540000",
      0,
      1L << 40,
      "Two regions that together have more keys are not merged."),
  PATROL_REGION_INTERVAL(
      "patrol-region-interval",
      Kind.TIME,
      "100ms",
      10,
      60_000,
      "Interval between scheduling rounds while there are operators to create."),
  MAX_SCHEDULE_INTERVAL(
      "max-schedule-interval",
      Kind.TIME,
      "2s",
      10,
      600_000,
      "Interval between scheduling rounds while there are none."),
  SCHEDULE_COLLECT_TIME(
      "schedule-collect-time",
      Kind.TIME,
      "5m",
      0,
      3_600_000,
      "A new PD leader starts scheduling after heartbeats from 90% of the regions, or after this time."),
  OPERATOR_STEP_TIMEOUT(
      "operator-step-timeout",
      Kind.TIME,
      "1m",
      100,
      86_400_000,
      "Timeout of an operator step that moves no data. Large regions get more time."),
  OPERATOR_SLOW_STEP_TIMEOUT(
      "operator-slow-step-timeout",
      Kind.TIME,
      "10m",
      100,
      86_400_000,
      "Timeout for a new replica to catch up. Large regions get more time."),
  OPERATOR_RESEND_INTERVAL(
      "operator-resend-interval",
      Kind.TIME,
      "2s",
      50,
      600_000,
      "Time after which a command without a reported effect is sent again."),
  OPERATOR_RETRY_PAUSE(
      "operator-retry-pause",
      Kind.TIME,
      "10s",
      0,
      86_400_000,
      "Time before a region whose operator failed gets another one."),
  STALE_REPLICA_AGE(
      "stale-replica-age",
      Kind.TIME,
      "10s",
      0,
      86_400_000,
      "Time after which a replica that is no member of its region is destroyed."),
  SCATTER_TTL(
      "scatter-ttl",
      Kind.TIME,
      "3m",
      1_000,
      86_400_000,
      "How long the regions of a scattered range stay on separate stores.");

  /** How the value of a setting is parsed. */
  public enum Kind {
    COUNT("N"),
    RATIO("R"),
    TIME("TIME"),
    BYTES("SIZE"),
    FLAG("BOOL"),
    NAMES("NAME,…");

    private final String placeholder;

    Kind(String placeholder) {
      this.placeholder = placeholder;
    }

    public String placeholder() {
      return placeholder;
    }
  }

  private final String key;
  private final Kind kind;
  private final String byDefault;
  private final double min;
  private final double max;
  private final String description;

  Setting(String key, Kind kind, String byDefault, double min, double max, String description) {
    this.key = key;
    this.kind = kind;
    this.byDefault = byDefault;
    this.min = min;
    this.max = max;
    this.description = description;
  }

  public static Optional<Setting> named(String key) {
    return Arrays.stream(values()).filter(setting -> setting.key.equals(key)).findFirst();
  }

  public String key() {
    return key;
  }

  public Kind kind() {
    return kind;
  }

  public String byDefault() {
    return byDefault;
  }

  public String description() {
    return description;
  }

  double min() {
    return min;
  }

  double max() {
    return max;
  }
}

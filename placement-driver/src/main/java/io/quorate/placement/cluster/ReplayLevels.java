package io.quorate.placement.cluster;

/**
 * Feature levels at which the replay of a record has changed. A log may hold records from before
 * them.
 */
final class ReplayLevels {
  /** From here on, the retry of a change of users or roles is recognized after further changes. */
  static final int EARLIER_AUTH_NONCES = 11;

  /** From here on, the users and roles of a namespace have a quota. */
  static final int AUTH_QUOTAS = 11;

  /**
   * From here on, the GC barrier of a restore or migration may lie below the compacted revision,
   * and outlives a recovery.
   */
  static final int LASTING_COPIES = 15;

  private ReplayLevels() {}
}

package io.quorate.server;

/** A promise that a simulated cluster has broken. */
enum Finding {
  /** Two directories have voted for one seat in the same term, or both hold it. */
  SEAT_USED_TWICE,
  REVISION_WENT_BACK,
  OTHER_TOKEN_JOINED,
  REMOVED_SERVER_RETURNED,
  COPY_TOOK_OVER,
  VOTE_WITHOUT_INVITATION,
  UNREACHABLE_LEADER_STAYED,
  READY_TOO_EARLY,
  STOP_NOT_SURVIVED,
  MEMBER_REFUSED,
  /** A leader of PD lacks a committed entry. */
  ENTRY_REPLACED,
  REPLICAS_DIFFER,
  NEWEST_VOLUME_UNUSED,
  /** The steps of the manual have not brought all surviving servers back. */
  RECOVERY_BLOCKED
}

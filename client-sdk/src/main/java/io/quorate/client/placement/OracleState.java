package io.quorate.client.placement;

import io.quorate.api.Internal;

/**
 * PD's state in a response. All parts apply immediately to the whole cluster.
 *
 * @param revision highest assigned revision
 * @param compacted history below it may be removed
 * @param authRevision revision of users and roles
 * @param featureLevel highest feature level that may be used
 * @param term term of the PD leader that responded
 * @hidden
 */
@Internal
public record OracleState(
    long revision, long compacted, long authRevision, long featureLevel, long term) {
  /** State before the first response. */
  public static final OracleState NONE = new OracleState(0, 0, 0, 0, 0);
}

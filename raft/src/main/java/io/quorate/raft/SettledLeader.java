package io.quorate.raft;

import io.quorate.api.Internal;
import java.util.List;

/**
 * A leader that has applied its whole log, and has no proposal or change of members in progress.
 * Its leadership is not confirmed.
 *
 * @param voters the only configuration in effect, with the leader
 * @hidden
 */
@Internal
public record SettledLeader(long term, List<ReplicaId> voters) {
  public SettledLeader {
    voters = List.copyOf(voters);
  }
}

package io.quorate.raft;

import java.util.Optional;

/**
 * A replica's view of its group's leader. It may be outdated: only a ReadIndex or a commit proves
 * it.
 *
 * @param term the replica's term
 * @param leader the leader that the replica follows, or the replica itself; empty if none is known
 * @param leading whether this replica is the leader and has applied an entry of its own term, so
 *     that it may serve requests
 */
public record Leadership(long term, Optional<ReplicaId> leader, boolean leading) {}

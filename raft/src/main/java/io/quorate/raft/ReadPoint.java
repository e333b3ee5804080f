package io.quorate.raft;

/**
 * Result of a ReadIndex. It proves that the replica was the leader at a moment after the request.
 * Everything that was committed before that moment is applied on this replica.
 *
 * @param term the confirmed term
 * @param index the commit index that was waited for
 */
public record ReadPoint(long term, long index) {}

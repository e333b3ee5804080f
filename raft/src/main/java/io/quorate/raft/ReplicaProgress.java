package io.quorate.raft;

/**
 * Progress of another replica, as the leader knows it from responses.
 *
 * @param replica the other replica
 * @param matched index up to which its log is known to match the leader's; -1 if unknown
 * @param silentMillis time since its last response; {@code Long.MAX_VALUE} if the leader does not
 *     replicate to it
 */
public record ReplicaProgress(ReplicaId replica, long matched, long silentMillis) {}

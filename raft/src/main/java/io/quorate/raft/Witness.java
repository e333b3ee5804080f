package io.quorate.raft;

import io.quorate.api.Internal;
import io.quorate.proto.WitnessedTerm;
import java.util.Optional;

/**
 * The highest term in which a follower may have voted, as its own process has read it. A request
 * that carries it to the leader saves the leader the question to that follower. It is valid only
 * for what began before it was read.
 *
 * @hidden
 */
@Internal
public record Witness(ReplicaId replica, long term) {
  /** Returns the witness of a message; empty if its fields name no replica or term. */
  public static Optional<Witness> of(WitnessedTerm message, long termBase) {
    return message.getStoreId() > 0 && message.getReplicaId() > 0 && message.getTerm() > termBase
        ? Optional.of(new Witness(
            new ReplicaId(message.getStoreId(), message.getReplicaId()),
            message.getTerm() - termBase))
        : Optional.empty();
  }

  /** Returns the message, with the base added to the term. */
  public WitnessedTerm toWire(long termBase) {
    return WitnessedTerm.newBuilder()
        .setStoreId(replica.store())
        .setReplicaId(replica.replica())
        .setTerm(termBase + term)
        .build();
  }
}

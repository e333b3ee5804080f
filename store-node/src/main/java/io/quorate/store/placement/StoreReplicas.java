package io.quorate.store.placement;

import io.quorate.client.transport.LocalReplicas;
import io.quorate.proto.WitnessedTerm;
import io.quorate.raft.GroupId;
import io.quorate.raft.host.RaftHost;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The followers of a store and of its server, for the store's own clients. Thread-safe. */
record StoreReplicas(RaftHost raft, LocalMember member) implements LocalReplicas {
  private static final long FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  @Override
  public Optional<WitnessedTerm> ofRegion(long region) {
    return raft.witness(new GroupId(region)).map(witness -> witness.toWire(/* termBase= */ 0));
  }

  @Override
  public Optional<WitnessedTerm> ofPlacement() {
    return member.witness().get();
  }

  @Override
  public boolean isFar(long store) {
    return raft.roundTripNanos(store) >= FAR_NANOS;
  }
}

package io.quorate.store.placement;

import io.quorate.client.transport.LocalReplicas;
import io.quorate.proto.WitnessedTerm;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a store may read directly from the PD member of its server. Thread-safe, never blocks.
 *
 * @param witness reads the member's term, if it is a follower that can complete its leader's
 *     majority
 * @param unconfirmed see {@link Oracle#unconfirmed}
 */
public record LocalMember(
    Supplier<Optional<WitnessedTerm>> witness, Supplier<Optional<OracleState>> unconfirmed) {
  public static final LocalMember NONE = new LocalMember(Optional::empty, Optional::empty);

  /** Returns this member together with the replicas of the store. */
  public LocalReplicas with(RaftHost store) {
    return new StoreReplicas(store, this);
  }
}

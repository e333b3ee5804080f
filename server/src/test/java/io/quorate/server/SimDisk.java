package io.quorate.server;

import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerMembership;
import org.jspecify.annotations.Nullable;

/** The data directory of a simulated server. */
final class SimDisk {
  ServerIdentity identity;
  ServerMembership membership = ServerMembership.getDefaultInstance();
  boolean excluded;
  long store;
  final long storeIncarnation;

  /** The PD member whose Raft state the following fields are. */
  long seat;

  long term;
  SimPlacement.@Nullable State log;

  /**
   * Whether that member has started without data in the seat of a voter, and must catch up first.
   */
  boolean abstains;

  /** For the checks alone: tells the newest copy of a directory from the others. */
  long changes;

  SimDisk(long incarnation) {
    identity = ServerIdentity.empty(incarnation, ServerDescription.Stage.NEW);
    storeIncarnation = ~incarnation;
  }

  SimDisk copy() {
    SimDisk copy = new SimDisk(identity.incarnation());
    copy.identity = identity;
    copy.membership = membership;
    copy.excluded = excluded;
    copy.store = store;
    copy.seat = seat;
    copy.term = term;
    copy.log = log;
    copy.abstains = abstains;
    copy.changes = changes;
    return copy;
  }
}

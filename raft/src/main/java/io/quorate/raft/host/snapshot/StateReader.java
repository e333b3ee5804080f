package io.quorate.raft.host.snapshot;

import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SnapshotMetadata;
import java.util.Optional;

/** A snapshot that is being loaded on this replica or sent to another one. jraft closes it. */
public final class StateReader extends FilelessReader {
  private final SnapshotMetadata snapshot;
  private final Optional<byte[]> state;
  private final StateSnapshotTransfer exchange;
  private long offer;

  StateReader(
      SnapshotMetadata snapshot,
      PeerIds peers,
      Optional<byte[]> state,
      StateSnapshotTransfer exchange) {
    super(SnapshotMetas.toMeta(snapshot, peers));
    this.snapshot = snapshot;
    this.state = state;
    this.exchange = exchange;
  }

  /**
   * Returns the whole state. Empty for state machines that persist their own state, and for a
   * seeded group that was never saved.
   */
  public Optional<byte[]> state() {
    return state;
  }

  public SnapshotMetadata snapshot() {
    return snapshot;
  }

  @Override
  public String generateURIForCopy() {
    offer = exchange.offer(load(), state.orElse(new byte[0]));
    return exchange.uri(offer);
  }

  @Override
  public void close() {
    if (offer != 0) {
      exchange.withdraw(offer);
    }
  }
}

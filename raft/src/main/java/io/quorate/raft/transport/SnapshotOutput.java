package io.quorate.raft.transport;

import io.quorate.api.Internal;
import io.quorate.proto.SnapshotPiece;

/**
 * Sends the pieces of one snapshot. One thread of the host uses it and waits for a slow receiver.
 *
 * @hidden
 */
@Internal
public interface SnapshotOutput {
  /**
   * Sends a piece when the receiver is ready for it.
   *
   * @throws IllegalStateException if the receiver disconnected or does not read for too long
   */
  void send(SnapshotPiece piece) throws InterruptedException;

  /** Ends the transfer after all pieces were sent. */
  void end();

  /** Aborts the transfer with a reason. */
  void refuse(String reason);
}

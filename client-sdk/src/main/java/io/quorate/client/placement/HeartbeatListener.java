package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.proto.HeartbeatResponse;

/**
 * Receives the events of a heartbeat stream on the placement client's I/O thread. Must never block.
 *
 * @hidden
 */
@Internal
public interface HeartbeatListener {
  /** A stream to the current PD leader is open. Send a full heartbeat now. */
  void opened();

  /** Handles a response from PD. Its error, if any, does not concern leadership. */
  void onResponse(HeartbeatResponse response);

  /** The stream was closed. A new one is being opened. */
  void broken(String reason);

  /** PD did not accept the authentication of this process. The stream is opened again anyway. */
  default void disbelieved(String reason) {}
}

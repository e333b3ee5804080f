package io.quorate.raft.transport;

import io.grpc.ManagedChannel;
import io.quorate.api.Api;

/**
 * Opens connections to other stores with the application's settings, such as TLS and keepalive. The
 * transport closes them.
 */
@Api
public interface ChannelFactory {
  /**
   * Opens a channel without waiting for the connection.
   *
   * @param hostPort address from {@link PeerAddresses}
   */
  ManagedChannel open(String hostPort);
}

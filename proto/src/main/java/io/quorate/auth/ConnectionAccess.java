package io.quorate.auth;

import io.grpc.Attributes;
import io.grpc.Status;
import io.quorate.api.Internal;
import java.util.Optional;

/**
 * What the certificate of a connection permits at a port that both clients and cluster processes
 * use. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public interface ConnectionAccess {
  /** Attribute of the calls of a connection. */
  Attributes.Key<ConnectionAccess> KEY = Attributes.Key.create("quorate-connection-access");

  /** Access of a connection that its port does not restrict. */
  ConnectionAccess FULL = new ConnectionAccess() {
    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public Optional<Status> refusalAsPeer() {
      return Optional.empty();
    }
  };

  static ConnectionAccess of(Attributes connection) {
    ConnectionAccess access = connection.get(KEY);
    return access == null ? FULL : access;
  }

  /**
   * Returns false if the certificate is valid only for a cluster process. It then names no user.
   */
  boolean isClient();

  /**
   * Returns why the connection may not send the requests of stores and placement drivers now; empty
   * if it may.
   */
  Optional<Status> refusalAsPeer();
}

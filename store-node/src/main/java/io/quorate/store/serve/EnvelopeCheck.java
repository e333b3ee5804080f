package io.quorate.store.serve;

import io.quorate.model.Protocol;
import io.quorate.model.RegionError.Misdirected;
import io.quorate.proto.Envelope;
import io.quorate.store.StoreIdentity;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks whether a message is addressed to this process. Pure.
 *
 * @param identity identity of this process
 */
public record EnvelopeCheck(StoreIdentity identity) {

  /** Returns the error if the message must not be processed; otherwise an empty value. */
  Optional<Misdirected> refuse(Envelope envelope) {
    if (envelope.getProtocolVersion() == 0) {
      return misdirected("the message has no envelope");
    }
    if (envelope.getProtocolVersion() > Protocol.VERSION) {
      return misdirected("protocol version " + envelope.getProtocolVersion()
          + " is not supported, expected version " + Protocol.VERSION + ": upgrade store "
          + identity.store());
    }
    if (envelope.getClusterId() != identity.clusterId()) {
      return misdirected(
          "store " + identity.store() + " belongs to cluster " + hex(identity.clusterId())
              + ", the request is for cluster " + hex(envelope.getClusterId()));
    }
    if (envelope.getToStore() != 0 && envelope.getToStore() != identity.store().value()) {
      return misdirected("this is store " + identity.store() + ", the request is for store "
          + envelope.getToStore());
    }
    if (envelope.getToIncarnation() != 0 && envelope.getToIncarnation() != identity.incarnation()) {
      return misdirected(
          "store " + identity.store() + " has another incarnation than the request names");
    }
    return Optional.empty();
  }

  private static Optional<Misdirected> misdirected(String message) {
    return Optional.of(new Misdirected(message));
  }

  public static String hex(long clusterId) {
    return String.format(Locale.ROOT, "%016x", clusterId);
  }
}

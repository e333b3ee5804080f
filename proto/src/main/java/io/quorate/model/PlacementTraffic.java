package io.quorate.model;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.Internal;
import io.quorate.proto.PlacementMember;

/**
 * Marks the traffic for a placement driver, which may share its ports with a store. Stateless.
 *
 * @hidden
 */
@Internal
public final class PlacementTraffic {
  /**
   * HTTP/2 flow control window of a connection to PD. It arrives before the first call, so a server
   * can choose the event loop by it. No library has this value as its default. A connection with
   * another window is served, too, on the store's event loops.
   */
  public static final int WINDOW_BYTES = (1 << 20) + 2381;

  /**
   * The same for a connection on which a server passes the requests of its clients to the peer port
   * of another one.
   */
  public static final int FORWARDING_WINDOW_BYTES = (8 << 20) + 2379;

  private static final Metadata.Key<String> TARGET =
      Metadata.Key.of("quorate-target", Metadata.ASCII_STRING_MARSHALLER);

  private PlacementTraffic() {}

  /** Returns the interceptor for the calls of a store or a PD member to PD. */
  public static ClientInterceptor fromPeer() {
    Metadata headers = new Metadata();
    headers.put(TARGET, "pd");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /**
   * Returns whether the call has passed {@link #fromPeer}. This does not authenticate the caller.
   */
  public static boolean isFromPeer(Metadata headers) {
    return headers.containsKey(TARGET);
  }

  /** Returns the address at which stores and other members reach a PD member. */
  public static String peerAddress(PlacementMember member) {
    return member.getPeerAddress().isEmpty() ? member.getAddress() : member.getPeerAddress();
  }

  /** Describes a PD member. Its addresses are equal unless it runs in a server. */
  public static PlacementMember member(long id, String clientAddress, String peerAddress) {
    return PlacementMember.newBuilder()
        .setMemberId(id)
        .setAddress(clientAddress)
        .setPeerAddress(peerAddress.equals(clientAddress) ? "" : peerAddress)
        .build();
  }
}

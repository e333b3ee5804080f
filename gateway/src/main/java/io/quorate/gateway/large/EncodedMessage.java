package io.quorate.gateway.large;

import com.google.protobuf.ByteString;
import io.grpc.Context;

/**
 * A response that is already encoded, in bytes that many calls may share. Its transport copies only
 * as much of it as the connection takes. Immutable.
 */
public record EncodedMessage(ByteString bytes) {
  /** Whether the transport of the current call accepts such messages. */
  public static final Context.Key<Boolean> ACCEPTED =
      Context.keyWithDefault("quorate-encoded-messages", false);
}

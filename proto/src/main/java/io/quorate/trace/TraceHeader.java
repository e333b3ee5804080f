package io.quorate.trace;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.Internal;
import org.jspecify.annotations.Nullable;

/**
 * The header {@code traceparent} of gRPC calls. Stateless.
 *
 * @hidden
 */
@Internal
public final class TraceHeader {
  private static final Metadata.Key<String> TRACEPARENT =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

  private TraceHeader() {}

  /** Returns the header's value, or null if the caller does not trace the call. */
  static @Nullable String of(Metadata headers) {
    return headers.get(TRACEPARENT);
  }

  /**
   * Returns the channel with the header on each call.
   *
   * @param trace W3C traceparent; empty: without the header
   */
  public static Channel on(Channel channel, String trace) {
    if (trace.isEmpty()) {
      return channel;
    }
    Metadata headers = new Metadata();
    headers.put(TRACEPARENT, trace);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}

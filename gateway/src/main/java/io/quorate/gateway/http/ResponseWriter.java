package io.quorate.gateway.http;

import io.grpc.Status;
import io.quorate.gateway.large.LargeMessage;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the responses of one {@link JsonCall} in the framing of its connection. Confined to the
 * connection's event loop.
 */
interface ResponseWriter {
  /** Writes one response. */
  void write(String json);

  /**
   * Writes one large response between two texts, and closes it. The complete text is never in
   * memory.
   *
   * @return completes on the event loop
   */
  CompletableFuture<Void> write(LargeMessage message, String before, String after);

  /** Ends the call. */
  void end(Status status);
}

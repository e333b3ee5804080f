package io.quorate.store.serve;

import io.quorate.proto.Envelope;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.function.Consumer;

/**
 * Passes requests to their regions. Implemented by the store's engine, and by a simulation in
 * tests.
 */
interface RegionDispatch {
  /**
   * Handles a request. Never blocks and never throws.
   *
   * @param sink receives the response with the request's id, exactly once, on any thread
   */
  void handle(Envelope envelope, Request request, Consumer<Response> sink);
}

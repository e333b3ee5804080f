package io.quorate.placement.oracle;

import io.quorate.proto.OracleResponse;

/** Receives the responses for one caller: a gRPC stream, or a store in a simulation. */
public interface OracleSink {
  /**
   * Sends a response. Must not block. One thread at a time calls it with revisions; any thread may
   * call it with errors.
   */
  void reply(OracleResponse response);
}

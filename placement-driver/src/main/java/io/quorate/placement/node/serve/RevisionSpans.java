package io.quorate.placement.node.serve;

import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.RevisionResponse;
import io.quorate.trace.RequestTracer;
import io.quorate.trace.RequestTracer.Side;
import io.quorate.trace.RequestTracer.Span;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes spans of the revision requests on one stream, one below the span of each traced request
 * that waits for the response. Thread-safe.
 */
final class RevisionSpans {
  private static final String NAME = "quorate pd revisions";

  private final RequestTracer tracer;
  private final Map<Long, List<Span>> open = new ConcurrentHashMap<>();

  RevisionSpans(RequestTracer tracer) {
    this.tracer = tracer;
  }

  /**
   * Begins the spans of the requests in one message. Must be called before the requests are
   * processed.
   */
  void begin(List<RevisionRequest> requests) {
    if (tracer.equals(RequestTracer.NONE)) {
      return;
    }
    for (RevisionRequest request : requests) {
      if (request.getTracesCount() > 0) {
        open.put(
            request.getAskId(),
            request.getTracesList().stream()
                .map(trace -> tracer.begin(Side.SERVER, NAME, trace))
                .toList());
      }
    }
  }

  /** Ends the spans of the answered requests. */
  void end(OracleResponse response) {
    if (open.isEmpty()) {
      return;
    }
    PlacementError error = response.getError();
    String failure = error.getCode() == PlacementError.Code.OK
        ? null
        : error.getCode() + " " + error.getMessage();
    for (RevisionResponse reply : response.getAnswersList()) {
      List<Span> spans = open.remove(reply.getAskId());
      if (spans != null) {
        spans.forEach(span -> span.end(failure));
      }
    }
  }

  /** Ends all spans: the stream was closed before its requests were answered. */
  void cancel() {
    open.keySet().forEach(id -> {
      List<Span> spans = open.remove(id);
      if (spans != null) {
        spans.forEach(span -> span.end("cancelled"));
      }
    });
  }
}

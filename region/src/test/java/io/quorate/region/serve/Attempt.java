package io.quorate.region.serve;

import io.quorate.proto.Request;
import io.quorate.proto.Response;
import org.jspecify.annotations.Nullable;

/** One request sent to one replica, with its response and times in virtual time. */
final class Attempt {
  final Request request;
  final long start;
  long end = Long.MAX_VALUE;

  @Nullable
  Response response;

  Attempt(Request request, long start) {
    this.request = request;
    this.start = start;
  }

  boolean isWrite() {
    return request.hasPut() || request.hasDeleteRange() || request.hasTxn();
  }

  /** Returns whether the data answered the request, rather than an error of the region. */
  boolean isDone() {
    Response reply = response;
    return reply != null && !reply.hasRegionError() && !reply.hasRefusal();
  }

  /** Returns whether the response guarantees that the request had no effect. */
  boolean isCertainlyNot() {
    Response reply = response;
    return reply != null
        && (reply.hasRefusal()
            || (reply.hasRegionError() && !reply.getRegionError().hasIndeterminate()));
  }

  Response response() {
    Response reply = response;
    if (reply == null) {
      throw new IllegalStateException("not answered: " + request);
    }
    return reply;
  }

  @Override
  public String toString() {
    return "[" + start + ".." + end + "] " + request + " -> " + response;
  }
}

package io.quorate.client;

import io.quorate.api.Internal;
import java.util.function.BooleanSupplier;

/**
 * Describes the caller of a request to each step that serves it. Immutable.
 *
 * @param inline whether an I/O thread may complete the future, because a blocked thread or code
 *     that never blocks waits for it. That saves a thread switch
 * @param memory counts what is read for the response
 * @param callerLeft whether the caller has left. Its requests are then not sent, and not sent again
 * @param flow of a gateway's client, whose share of a store the request takes; empty for the share
 *     of this client
 * @param authorization the permission check of a gateway's client, which its writes must keep
 *     passing
 * @hidden
 */
@Internal
public record RequestContext(
    boolean inline,
    ReadMemory memory,
    BooleanSupplier callerLeft,
    String flow,
    Authorization authorization) {
  /** A user's code, which runs on the callback threads. */
  static final RequestContext USER =
      new RequestContext(false, ReadMemory.UNLIMITED, () -> false, "", Authorization.NONE);

  /** Code that never blocks, and has no limits of its own. */
  public static final RequestContext INLINE = USER.inlined();

  /** Returns a context whose futures complete on an I/O thread. */
  public RequestContext inlined() {
    return inline ? this : new RequestContext(true, memory, callerLeft, flow, authorization);
  }

  public RequestContext withMemory(ReadMemory counter) {
    return new RequestContext(inline, counter, callerLeft, flow, authorization);
  }

  public RequestContext withAuthorization(Authorization admitted) {
    return new RequestContext(inline, memory, callerLeft, flow, admitted);
  }

  /** Returns the options that execute an operation in this context. */
  public RequestOptions options() {
    return RequestOptions.INLINE.withContext(this);
  }
}

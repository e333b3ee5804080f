package io.quorate.client.store;

import io.quorate.api.Internal;
import io.quorate.client.retry.Failure;
import io.quorate.model.RegionDescriptor;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One request on a {@link StoreConnection}. Between {@code submit} and the call of
 * {@link #onResponse} or {@link #failed} it belongs to the connection, whose loop calls all its
 * methods. Exactly one of the two is called once per submission. After that it may be submitted
 * again.
 *
 * @hidden
 */
@Internal
public abstract class StoreCall {
  @Nullable
  StoreCall next;

  /** Number of new requests that waited for the loop when this one arrived. */
  int arrivalsBefore;

  /** Kind and estimated size, fixed for one submission. */
  SendLane kind = SendLane.OTHER;

  int bytes;
  /** The window that counts this attempt, and when the attempt arrived or entered it. */
  RegionWindows.@Nullable Window window;

  long sinceNanos;

  /** The time that this attempt had when it arrived. */
  long timeoutNanos;

  /** Whether an attempt has left the queue of a window, so that the next one is a retry. */
  boolean dequeued;

  /** Requests that the window had taken from its queue when this attempt arrived. */
  long servedBefore;

  long requestId;
  long attemptDeadlineNanos;

  /** Sets when the connection abandons this attempt, in the time of {@code System.nanoTime}. */
  protected final void setAttemptDeadlineNanos(long nanos) {
    attemptDeadlineNanos = nanos;
  }

  protected final long attemptDeadlineNanos() {
    return attemptDeadlineNanos;
  }

  /** Returns the deadline of the call, over all its attempts. */
  public long deadlineNanos() {
    return attemptDeadlineNanos;
  }

  /** Returns the id of the region that this attempt is sent to. */
  protected long regionId() {
    return 0;
  }

  /** Returns the region that this attempt is sent to. */
  protected Optional<RegionDescriptor> region() {
    return Optional.empty();
  }

  /**
   * Returns whether the request can leave its silent store for another one.
   *
   * @param sent whether that store may still execute it
   */
  protected boolean canBeRedirected(boolean sent) {
    return false;
  }

  /** Returns whether the request passes a burst, since it keeps or releases a lease or a lock. */
  protected boolean isUrgent() {
    return false;
  }

  /** Returns whether the caller no longer waits, so that the request need not be sent. */
  protected boolean isAbandoned() {
    return false;
  }

  /** Returns the flow for which a gateway sends the request; empty for the client's own. */
  protected String flow() {
    return "";
  }

  /** Builds the message when the request is sent. */
  protected abstract Request.Builder request(long nowNanos);

  /** Returns the estimated size of the message in bytes. */
  protected abstract int sizeBytes();

  /**
   * Returns whether the request reads a single key. Such requests may wait for others for a moment.
   */
  protected boolean isGet() {
    return false;
  }

  /** Returns whether the request is a put. Such requests may wait for others for a moment. */
  protected boolean isPut() {
    return false;
  }

  /** Handles the response of the store. */
  protected abstract void onResponse(Response response, Deliveries deliveries);

  /** Handles the end of this attempt without a response. */
  protected abstract void failed(Failure failure, Deliveries deliveries);
}

package io.quorate.region.serve.call;

import io.quorate.memory.Reservation;
import io.quorate.proto.Request;
import io.quorate.raft.WriteDelay;
import io.quorate.region.command.IdempotencyKey;
import org.jspecify.annotations.Nullable;

/**
 * A request as received by the store, with the caller's data from its envelope.
 *
 * @param message the request; its {@code timeout_ms} counts from now, 0 means the store's default
 * @param user authenticated user; empty without authentication
 * @param authRevision revision of users and roles that the caller knows; 0 means none
 * @param clientId random id of the client process; together with the message's sequence number it
 *     is the idempotency key of a write
 * @param times records the end of each stage; null if the request is not timed
 * @param memory holds the response until it is passed on. The creator closes it then
 */
public record RegionRequest(
    Request message,
    String user,
    long authRevision,
    long clientId,
    @Nullable StageTimes times,
    Reservation memory) {
  /** Creates a request whose response has no limit of memory. */
  public RegionRequest(
      Request message, String user, long authRevision, long clientId, @Nullable StageTimes times) {
    this(message, user, authRevision, clientId, times, Reservation.unlimited());
  }

  /** Creates a request that is not timed. */
  public RegionRequest(Request message, String user, long authRevision, long clientId) {
    this(message, user, authRevision, clientId, null);
  }

  /** Records the end of a stage, for the slow log. */
  public void reached(StageTimes.Stage stage, long now) {
    if (times != null) {
      times.reach(stage, now);
    }
  }

  /**
   * Records what holds the write back until the next call or the end of its stage; null: nothing.
   */
  public void setDelay(@Nullable WriteDelay cause, long now) {
    if (times != null) {
      times.setDelay(cause, now);
    }
  }

  /** Returns the idempotency key of the write. */
  IdempotencyKey idempotencyKey() {
    return message.hasNewestKnown() && clientId != 0 && message.getSequence() != 0
        ? new IdempotencyKey(
            clientId,
            message.getSequence(),
            Math.max(0, message.getNewestKnown()),
            message.getRepeated())
        : IdempotencyKey.NONE;
  }
}

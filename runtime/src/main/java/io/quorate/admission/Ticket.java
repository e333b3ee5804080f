package io.quorate.admission;

import io.quorate.api.Internal;
import org.jspecify.annotations.Nullable;

/**
 * One request in a {@link FairQueue}, which owns its state.
 *
 * @hidden
 */
@Internal
public final class Ticket {
  /** The work of any request, expressed in bytes of data. */
  public static final long BASE_COST = 1 << 10;

  enum State {
    NEW,
    WAITING,
    ADMITTED,
    ENDED
  }

  final String tenant;
  long cost;
  State state = State.NEW;
  Runnable start = () -> {};
  FairQueue.@Nullable Flow flow;
  long admittedInTick;
  long admittedAt;

  /**
   * Creates the ticket of a request.
   *
   * @param tenant the unit of fairness: requests with equal names have one share
   * @param bytes size of the request
   */
  public Ticket(String tenant, long bytes) {
    this.tenant = tenant;
    this.cost = BASE_COST + bytes;
  }
}

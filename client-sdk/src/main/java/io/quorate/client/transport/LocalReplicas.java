package io.quorate.client.transport;

import io.quorate.api.Internal;
import io.quorate.proto.WitnessedTerm;
import java.util.Optional;

/**
 * The followers in the process of a client. Their terms travel with its requests, and save the
 * leaders a round trip. Thread-safe, never blocks.
 *
 * @hidden
 */
@Internal
public interface LocalReplicas {
  LocalReplicas NONE = new LocalReplicas() {};

  /**
   * Reads the term of this process's follower of a region; empty if there is none, or it would not
   * complete a majority.
   */
  default Optional<WitnessedTerm> ofRegion(long region) {
    return Optional.empty();
  }

  /** The same for its PD member. */
  default Optional<WitnessedTerm> ofPlacement() {
    return Optional.empty();
  }

  /**
   * Returns whether a round trip to the store costs more than an additional request within this
   * process.
   */
  default boolean isFar(long store) {
    return false;
  }
}

package io.quorate.bench.ycsb;

import io.quorate.bench.generator.Schedule;
import java.util.Optional;

/** Sends the operations of a phase. Used by one thread. */
interface Driver extends AutoCloseable {
  /** Sends operations until the schedule ends, and waits for their responses. */
  void run(Schedule schedule) throws InterruptedException;

  /** Called once a second, on another thread. Returns YCSB's own status, if there is one. */
  default Optional<String> status(long second) {
    return Optional.empty();
  }

  @Override
  default void close() {}
}

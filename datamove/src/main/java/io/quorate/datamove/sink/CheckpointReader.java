package io.quorate.datamove.sink;

import java.io.IOException;
import java.util.Optional;

/** Reads what earlier transactions stored. */
@FunctionalInterface
interface CheckpointReader {
  /** Returns the last committed text with the name; empty if there is none. */
  Optional<String> last(String name) throws IOException, InterruptedException;
}

package io.quorate.embedded.cost;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A use of the API whose result has the same size in every {@link Dataset}.
 *
 * @param exceptions what its cost may grow with, and why
 */
record Workload(String name, Setup setup, Map<Growth, String> exceptions) {
  /** The measured calls. Thread-safe. */
  interface Action {
    void run() throws Exception;
  }

  /** Creates what the calls need. It is not measured. */
  interface Setup {
    Action on(Dataset data) throws Exception;
  }

  static Workload of(String name, Consumer<Dataset> calls) {
    return prepared(name, data -> () -> calls.accept(data));
  }

  static Workload prepared(String name, Setup setup) {
    return new Workload(name, setup, Map.of());
  }

  Workload growsWith(Growth growth, String reason) {
    Map<Growth, String> more = new HashMap<>(exceptions);
    more.put(growth, reason);
    return new Workload(name, setup, more);
  }
}

package io.quorate.raft;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Saves and loads the state of state machines that is small and in memory, such as PD's. Called
 * under the same rules as {@link StateMachine}.
 */
public interface SnapshotHooks {
  void save(OutputStream out) throws IOException;

  /** Replaces the whole state. */
  void load(InputStream in) throws IOException;
}

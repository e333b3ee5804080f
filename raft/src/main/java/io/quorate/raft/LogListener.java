package io.quorate.raft;

import io.quorate.api.Internal;

/**
 * Is called before a replica does something that may let its group commit further entries. Called
 * on any thread, possibly under Raft's locks: it must not block or call the log.
 *
 * @hidden
 */
@Internal
public interface LogListener {
  LogListener NONE = new LogListener() {
    @Override
    public void beforeAppend() {}

    @Override
    public void beforeTermChange() {}
  };

  /**
   * A proposal or a change of members has begun. {@link ReplicatedLog#settled} is empty already,
   * and no other replica knows of it yet.
   */
  void beforeAppend();

  /**
   * The replica has raised its term or has stopped. {@link ReplicatedLog#confirms} shows this
   * already, and no vote of the new term has left yet.
   */
  void beforeTermChange();
}

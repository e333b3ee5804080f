package io.quorate.placement.registry;

/**
 * An open stream to a store or client. Its methods never block and must not call the registry.
 *
 * @param <T> type of the messages
 */
public interface ReplySink<T> {

  void send(T message);

  /** Ends the stream after the sent messages. */
  void complete();
}

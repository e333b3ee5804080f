package com.lmax.disruptor;

import io.quorate.raft.mailbox.EventQueue;
import io.quorate.raft.mailbox.Mailbox;
import io.quorate.raft.mailbox.StandIn;

/**
 * Publishes events to an {@link EventQueue}. Created by {@link com.lmax.disruptor.dsl.Disruptor}.
 * Thread-safe. {@link #tryPublishEvent} respects the ring's size; {@link #publishEvent} may exceed
 * it up to the mailbox's hard limit.
 */
public final class RingBuffer<E> implements StandIn {
  private final EventFactory<E> factory;
  private final EventQueue<E> mailbox;

  public RingBuffer(EventFactory<E> factory, Mailbox<E> mailbox) {
    this(factory, (EventQueue<E>) mailbox);
  }

  public RingBuffer(EventFactory<E> factory, EventQueue<E> mailbox) {
    this.factory = factory;
    this.mailbox = mailbox;
  }

  /**
   * Publishes an event without blocking. jraft calls this method under its node's lock
   * (FSMCallerImpl), which the handler may need.
   *
   * @throws IllegalStateException if the hard limit is reached
   */
  public void publishEvent(EventTranslator<E> translator) {
    mailbox.put(translated(translator));
  }

  /** Publishes an event. Returns false if the ring is full. */
  public boolean tryPublishEvent(EventTranslator<E> translator) {
    return mailbox.remaining() > 0 && mailbox.offer(translated(translator));
  }

  public boolean hasAvailableCapacity(int requiredCapacity) {
    return mailbox.remaining() >= requiredCapacity;
  }

  public long remainingCapacity() {
    return mailbox.remaining();
  }

  public int getBufferSize() {
    return mailbox.capacity();
  }

  private E translated(EventTranslator<E> translator) {
    E event = factory.newInstance();
    translator.translateTo(event, -1);
    return event;
  }
}

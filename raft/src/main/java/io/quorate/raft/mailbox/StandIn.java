package io.quorate.raft.mailbox;

/**
 * Marks our replacement classes in the package of LMAX Disruptor, to distinguish them from the
 * original ones.
 */
public interface StandIn {}

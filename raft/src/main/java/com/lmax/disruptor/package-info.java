/**
 * Replacement for the few types of LMAX Disruptor that jraft uses. Each ring is a
 * {@link io.quorate.raft.mailbox.Mailbox} on shared threads, not an array with its own thread. The
 * types support only what jraft needs. The original artifact must not be on the class path;
 * {@link io.quorate.raft.mailbox.DisruptorGuard} checks this.
 */
@Internal
@NullMarked
package com.lmax.disruptor;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

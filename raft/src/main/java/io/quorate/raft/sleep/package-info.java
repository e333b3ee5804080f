/**
 * Decides when idle replicas stop their heartbeats and timers, and when they wake. Has no threads,
 * clocks or sockets.
 */
@Internal
@NullMarked
package io.quorate.raft.sleep;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

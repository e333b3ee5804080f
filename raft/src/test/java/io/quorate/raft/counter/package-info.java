/**
 * Uses the module alone: counters replicated in many groups. The other tests of this module also
 * use this cluster.
 */
@NullMarked
package io.quorate.raft.counter;

import org.jspecify.annotations.NullMarked;

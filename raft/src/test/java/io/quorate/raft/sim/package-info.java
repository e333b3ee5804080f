/**
 * A simulated replicated log on virtual time, for deterministic tests of the code that uses
 * {@link io.quorate.raft.ReplicatedLog}.
 */
@NullMarked
package io.quorate.raft.sim;

import org.jspecify.annotations.NullMarked;

/** Linearizable reads: ReadIndex, with one leadership check for all groups of a pair of stores. */
@Internal
@NullMarked
package io.quorate.raft.host.read;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

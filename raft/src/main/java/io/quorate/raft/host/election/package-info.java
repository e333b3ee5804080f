/** Who may vote and campaign, and in which order. */
@Internal
@NullMarked
package io.quorate.raft.host.election;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

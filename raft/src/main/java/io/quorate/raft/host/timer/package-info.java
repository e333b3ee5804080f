/** The timers of a host and of its groups. */
@Internal
@NullMarked
package io.quorate.raft.host.timer;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

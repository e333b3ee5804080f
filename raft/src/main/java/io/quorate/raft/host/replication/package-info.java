/** Flow control for the log entries that leaders send to followers. */
@Internal
@NullMarked
package io.quorate.raft.host.replication;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

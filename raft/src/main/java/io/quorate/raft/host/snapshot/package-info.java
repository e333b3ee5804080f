/**
 * Snapshots of a group: jraft's snapshot storage, and the transfer of states and ranges between
 * stores.
 */
@Internal
@NullMarked
package io.quorate.raft.host.snapshot;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

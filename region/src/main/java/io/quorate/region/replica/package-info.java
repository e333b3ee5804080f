/** Lifecycle of the replicas of a store: creation, snapshots, splits, removal and recovery. */
@Internal
@NullMarked
package io.quorate.region.replica;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * The Raft log of all groups in preallocated files that are reused. Knows neither jraft nor the
 * database.
 */
@Internal
@NullMarked
package io.quorate.raft.segment;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

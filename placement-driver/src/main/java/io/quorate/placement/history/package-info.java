/**
 * Retention of history: GC barriers, the times of revisions and the rules of automatic compaction.
 * Without threads, clocks or I/O.
 */
@Internal
@NullMarked
package io.quorate.placement.history;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * Garbage collection: the GC safe points of regions, which follow PD's, and the removal of older
 * versions.
 */
@Internal
@NullMarked
package io.quorate.region.history;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

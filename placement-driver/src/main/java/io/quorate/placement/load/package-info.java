/**
 * The load of regions over time: bounded in memory, kept by the leading placement driver, lost when
 * it ends.
 */
@Internal
@NullMarked
package io.quorate.placement.load;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

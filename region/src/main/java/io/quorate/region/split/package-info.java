/** Splits of regions: when and where to split, by size and load, and the proposal. */
@Internal
@NullMarked
package io.quorate.region.split;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

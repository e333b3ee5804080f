/**
 * Conversion between messages and the region's commands, queries and outcomes. No other package
 * does it.
 */
@Internal
@NullMarked
package io.quorate.region.wire;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Merges of adjacent regions: the protocol between their stores, and the steps in their logs. */
@Internal
@NullMarked
package io.quorate.region.merge;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

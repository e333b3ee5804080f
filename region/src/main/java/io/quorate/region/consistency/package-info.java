/** Checksums over the data of a region's replicas. */
@Internal
@NullMarked
package io.quorate.region.consistency;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Metrics of a PD process. */
@Internal
@NullMarked
package io.quorate.placement.metrics;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * Recovery of regions that lost the majority of their replicas, and of lost PD data. Deterministic,
 * without threads, clocks or sockets.
 */
@Internal
@NullMarked
package io.quorate.placement.recovery;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

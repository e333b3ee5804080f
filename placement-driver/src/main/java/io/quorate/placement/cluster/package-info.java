/**
 * The persistent cluster state, the log records that change it, and the plan of the first regions.
 * Deterministic, without threads, clocks, sockets or files.
 */
@Internal
@NullMarked
package io.quorate.placement.cluster;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

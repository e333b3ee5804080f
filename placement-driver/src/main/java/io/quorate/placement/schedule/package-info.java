/**
 * Scheduling: a view of the cluster, checkers and schedulers that plan operators from it, and the
 * tracking of running operators. Deterministic, without threads, clocks, sockets or files. Callers
 * pass the time.
 */
@Internal
@NullMarked
package io.quorate.placement.schedule;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * The read path of a region: confirms the leadership, waits for writes in flight, and executes the
 * reads.
 */
@Internal
@NullMarked
package io.quorate.region.serve.read;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * One replica of a region in service. {@link RegionHost} admits requests and passes each one to its
 * request path. {@link RegionStateMachine} applies the log.
 */
@Internal
@NullMarked
package io.quorate.region.serve;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Lease records: in the owner region, and in the regions with keys of the lease. */
@Internal
@NullMarked
package io.quorate.region.lease;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

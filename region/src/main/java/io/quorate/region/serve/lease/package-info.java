/**
 * Leases at the leader of their owner region (keep-alives, expiry, revocation), and the
 * registrations of other regions.
 */
@Internal
@NullMarked
package io.quorate.region.serve.lease;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * Log commands on leases: grant, revoke and checkpoint in the owner region, registrations in the
 * regions with their keys.
 */
@Internal
@NullMarked
package io.quorate.region.command.lease;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

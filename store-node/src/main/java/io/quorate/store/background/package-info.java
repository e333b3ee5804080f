/**
 * Periodic work for the regions that the store leads: splits, expiry of leases, and resolution of
 * old locks.
 */
@Internal
@NullMarked
package io.quorate.store.background;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Checks under faults that leases expire neither early nor late. */
@NullMarked
package io.quorate.soak.lease;

import org.jspecify.annotations.NullMarked;

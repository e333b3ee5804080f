/** Locks and records of transactions over several regions. Pure: no storage or clocks. */
@Internal
@NullMarked
package io.quorate.region.transaction;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Finds the result of a write by its idempotency key. */
@Internal
@NullMarked
package io.quorate.region.storage.dedupe;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * Failures of storage and of closed components, which callers inside a server handle differently.
 */
@Internal
@NullMarked
package io.quorate.failure;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

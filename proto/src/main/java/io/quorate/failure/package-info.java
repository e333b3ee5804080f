/** Failures of storage and of closed components, which callers inside a server handle differently. */
@NullMarked
package io.quorate.failure;

import org.jspecify.annotations.NullMarked;

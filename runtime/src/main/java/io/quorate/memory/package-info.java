/** Limits on the memory that requests may hold in one process. */
@Internal
@NullMarked
package io.quorate.memory;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

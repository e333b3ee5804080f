/** Threads and futures, used by all modules. */
@Internal
@NullMarked
package io.quorate.concurrent;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

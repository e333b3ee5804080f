/** The ports of a process: listeners, interceptors, and their metrics. */
@Internal
@NullMarked
package io.quorate.store.listen;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

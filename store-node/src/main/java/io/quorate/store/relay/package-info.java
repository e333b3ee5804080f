/** Forwards the calls of processes whose own link to the target is broken. */
@Internal
@NullMarked
package io.quorate.store.relay;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** Reaches a process through a third one while the link to it is broken. */
@Internal
@NullMarked
package io.quorate.client.relay;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

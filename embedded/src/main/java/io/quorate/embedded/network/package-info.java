/** A network with delay, loss and cut links between processes on the loopback interface. */
@Internal
@NullMarked
package io.quorate.embedded.network;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/** A network with delay, loss and cut links between processes on the loopback interface. */
@NullMarked
package io.quorate.soak.network;

import org.jspecify.annotations.NullMarked;

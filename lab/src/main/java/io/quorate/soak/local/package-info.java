/** Starts, kills and pauses the processes of a cluster on this machine. */
@NullMarked
package io.quorate.soak.local;

import org.jspecify.annotations.NullMarked;

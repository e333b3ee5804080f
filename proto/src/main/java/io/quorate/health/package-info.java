/**
 * The health of a cluster and of a process, from which all ports, commands and metrics respond.
 * Without threads, clocks or I/O.
 */
@Internal
@NullMarked
package io.quorate.health;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

/**
 * The health of a cluster and of a process, from which all ports, commands and metrics respond.
 * Pure.
 */
@Internal
@NullMarked
package io.quorate.health;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

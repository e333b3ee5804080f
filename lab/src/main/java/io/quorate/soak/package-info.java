/** Soak tests: load, faults, and checks of the clients' results on a cluster of real processes. */
@NullMarked
package io.quorate.soak;

import org.jspecify.annotations.NullMarked;

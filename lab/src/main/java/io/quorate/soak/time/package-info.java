/** Waiting for a time or a condition. */
@NullMarked
package io.quorate.soak.time;

import org.jspecify.annotations.NullMarked;

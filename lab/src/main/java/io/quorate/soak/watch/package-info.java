/** Checks under faults that watchers receive every event once and in order. */
@NullMarked
package io.quorate.soak.watch;

import org.jspecify.annotations.NullMarked;

/** What the rounds of all soak tests share: faults, changes of regions, counters and violations. */
@NullMarked
package io.quorate.soak.round;

import org.jspecify.annotations.NullMarked;

/**
 * Compares the processor time of two builds that are under the same load at the same time, so that
 * the machine's noise meets both. Also judges the other figures of {@code bench/regression}.
 */
@NullMarked
package io.quorate.lab.duet;

import org.jspecify.annotations.NullMarked;

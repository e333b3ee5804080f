/**
 * Compares the processor time of two builds that are under the same load at the same time, so that
 * the machine's noise meets both.
 */
@NullMarked
package io.quorate.bench.duet;

import org.jspecify.annotations.NullMarked;

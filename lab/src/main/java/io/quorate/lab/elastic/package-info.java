/**
 * Benchmarks of scaling: balance of a cluster, and the effect of splits and leader transfers on
 * writes.
 */
@NullMarked
package io.quorate.lab.elastic;

import org.jspecify.annotations.NullMarked;

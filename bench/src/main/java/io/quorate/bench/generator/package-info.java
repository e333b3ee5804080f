/** Generates the load of the benchmarks, and measures it. */
@NullMarked
package io.quorate.bench.generator;

import org.jspecify.annotations.NullMarked;

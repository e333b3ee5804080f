/** Sends the requests of all benchmarks, and measures them. */
@NullMarked
package io.quorate.bench.generator;

import org.jspecify.annotations.NullMarked;

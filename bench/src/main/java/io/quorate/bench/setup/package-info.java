/** Shared by several benchmarks: measurement options and temporary directories. */
@NullMarked
package io.quorate.bench.setup;

import org.jspecify.annotations.NullMarked;

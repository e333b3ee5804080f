/** Benchmarks that start servers as processes, and grow or restart their cluster. */
@NullMarked
package io.quorate.bench.servers;

import org.jspecify.annotations.NullMarked;

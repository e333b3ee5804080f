/** Benchmarks that start servers as processes, and grow or restart their cluster. */
@NullMarked
package io.quorate.lab.servers;

import org.jspecify.annotations.NullMarked;

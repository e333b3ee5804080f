/**
 * Shared by several benchmarks: selection of the cluster, TLS options, measurement options,
 * temporary directories.
 */
@NullMarked
package io.quorate.bench.setup;

import org.jspecify.annotations.NullMarked;

/** Shared by several benchmarks: options, temporary directories, and connections to etcd's API. */
@NullMarked
package io.quorate.bench.setup;

import org.jspecify.annotations.NullMarked;

/** Benchmarks for users: YCSB, closed-loop load, and the load of Kubernetes. */
@NullMarked
package io.quorate.bench;

import org.jspecify.annotations.NullMarked;

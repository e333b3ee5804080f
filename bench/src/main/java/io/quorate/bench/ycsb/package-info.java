/** YCSB for Quorate: its bindings, and the command that runs YCSB's workloads. */
@NullMarked
package io.quorate.bench.ycsb;

import org.jspecify.annotations.NullMarked;

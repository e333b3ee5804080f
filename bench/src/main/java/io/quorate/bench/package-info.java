/**
 * Benchmarks as commands: YCSB, closed-loop load, scaling, cost of many Raft groups, and
 * micro-benchmarks.
 */
@NullMarked
package io.quorate.bench;

import org.jspecify.annotations.NullMarked;

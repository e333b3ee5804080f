/** Measures threads, memory, CPU time and write throughput of N Raft groups. */
@NullMarked
package io.quorate.lab.multiraft;

import org.jspecify.annotations.NullMarked;

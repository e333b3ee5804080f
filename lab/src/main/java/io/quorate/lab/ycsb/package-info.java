/** YCSB's workloads in windows, for the scripts that compare systems. */
@NullMarked
package io.quorate.lab.ycsb;

import org.jspecify.annotations.NullMarked;

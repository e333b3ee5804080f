/** Injects faults into processes, disks and connections. */
@NullMarked
package io.quorate.soak.fault;

import org.jspecify.annotations.NullMarked;

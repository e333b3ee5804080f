/**
 * Measures how long network faults, full disks and expensive requests interrupt a normal client.
 */
@NullMarked
package io.quorate.soak.outage;

import org.jspecify.annotations.NullMarked;

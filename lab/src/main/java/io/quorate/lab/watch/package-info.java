/**
 * Benchmarks of watches, leases and history: fan-out to many watchers, many leases with
 * keep-alives, and overwrites.
 */
@NullMarked
package io.quorate.lab.watch;

import org.jspecify.annotations.NullMarked;

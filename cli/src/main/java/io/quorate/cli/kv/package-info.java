/** Commands that read, write and watch keys, and that use leases, locks and elections. */
@NullMarked
package io.quorate.cli.kv;

import org.jspecify.annotations.NullMarked;

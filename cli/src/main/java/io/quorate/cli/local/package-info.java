/** Commands that run a whole cluster on this machine, in one JVM or as processes. */
@NullMarked
package io.quorate.cli.local;

import org.jspecify.annotations.NullMarked;

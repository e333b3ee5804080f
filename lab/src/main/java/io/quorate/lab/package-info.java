/** Experiments for work on Quorate itself, as subcommands of {@code quorate bench}. */
@NullMarked
package io.quorate.lab;

import org.jspecify.annotations.NullMarked;

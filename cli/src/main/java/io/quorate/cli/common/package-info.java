/** Options, output and failures that all commands share. */
@NullMarked
package io.quorate.cli.common;

import org.jspecify.annotations.NullMarked;

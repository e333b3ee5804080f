/** Files of keys and values that {@code import} reads and {@code range} writes. */
@NullMarked
package io.quorate.cli.file;

import org.jspecify.annotations.NullMarked;

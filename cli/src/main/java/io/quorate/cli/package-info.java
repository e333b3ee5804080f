/**
 * The command {@code quorate}: runs processes and clusters, and reads, writes and administers data.
 * {@link Quorate} is its main class.
 */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;

/**
 * How regions, stores and operators are written as JSON, by the console and by {@code quorate …
 * --json}.
 */
@NullMarked
package io.quorate.console.json;

import org.jspecify.annotations.NullMarked;

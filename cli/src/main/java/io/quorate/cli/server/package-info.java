/** Commands that run a store, a placement driver, a gateway or the console, with their options. */
@NullMarked
package io.quorate.cli.server;

import org.jspecify.annotations.NullMarked;

/** Options of the client commands: the connection, the keys and the output. */
@NullMarked
package io.quorate.cli.option;

import org.jspecify.annotations.NullMarked;

/** Parsers of what users type: arguments, settings and quantities. */
@NullMarked
package io.quorate.cli.text;

import org.jspecify.annotations.NullMarked;

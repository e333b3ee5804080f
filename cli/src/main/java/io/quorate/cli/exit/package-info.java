/** How a command ends: exit codes, failures and interruption. */
@NullMarked
package io.quorate.cli.exit;

import org.jspecify.annotations.NullMarked;

/** Commands that test a local cluster under load and faults. */
@NullMarked
package io.quorate.soak.command;

import org.jspecify.annotations.NullMarked;

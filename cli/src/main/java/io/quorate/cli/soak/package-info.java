/** Commands that test a local cluster under load and faults. */
@NullMarked
package io.quorate.cli.soak;

import org.jspecify.annotations.NullMarked;

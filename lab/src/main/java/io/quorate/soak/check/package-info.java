/** The history of operations, and the invariants that it must satisfy. */
@NullMarked
package io.quorate.soak.check;

import org.jspecify.annotations.NullMarked;

/** The cost test: what each operation and recipe costs as the data around it grows. */
@NullMarked
package io.quorate.embedded.cost;

import org.jspecify.annotations.NullMarked;

/** Generates reads, writes, transactions and changes of regions. */
@NullMarked
package io.quorate.soak.load;

import org.jspecify.annotations.NullMarked;

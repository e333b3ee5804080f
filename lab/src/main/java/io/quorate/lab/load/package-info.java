/** Loads of transactions and of single regions, and the summary of their results. */
@NullMarked
package io.quorate.lab.load;

import org.jspecify.annotations.NullMarked;

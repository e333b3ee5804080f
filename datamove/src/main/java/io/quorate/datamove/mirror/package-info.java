/** Keeps a copy of a range in another cluster. */
@NullMarked
package io.quorate.datamove.mirror;

import org.jspecify.annotations.NullMarked;

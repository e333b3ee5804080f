/** Replacements for classes of jraft in the published jar. Internal. */
@NullMarked
package io.quorate.embedded.jraft;

import org.jspecify.annotations.NullMarked;

/** Replacements for classes of jraft in the published jar. Internal. */
@Internal
@NullMarked
package io.quorate.embedded.jraft;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

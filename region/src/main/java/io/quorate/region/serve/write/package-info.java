/** The write path of a region: the queue of commands, their revisions and their proposals. */
@Internal
@NullMarked
package io.quorate.region.serve.write;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

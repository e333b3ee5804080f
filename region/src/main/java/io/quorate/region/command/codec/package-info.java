/** The format of a region's log entries. */
@Internal
@NullMarked
package io.quorate.region.command.codec;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

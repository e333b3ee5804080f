/** Recovery from the loss of a majority of stores or of PD's data. */
@Internal
@NullMarked
package io.quorate.placement.node.recovery;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;

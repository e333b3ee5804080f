/**
 * The revision oracle: the window of assignable revisions, and the host that assigns them under
 * confirmed leadership.
 */
@Internal
@NullMarked
package io.quorate.placement.oracle;

import io.quorate.api.Internal;
import org.jspecify.annotations.NullMarked;
